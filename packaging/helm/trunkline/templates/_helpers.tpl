{{- define "trunkline.name" -}}
{{- $release := .Release.Name }}
{{- ternary $release (printf "%s-%s" $release .Chart.Name) (contains .Chart.Name $release) | trunc 50 | trimSuffix "-" }}
{{- end }}

{{- define "trunkline.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "trunkline.labels" -}}
{{ include "trunkline.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end }}

{{- define "trunkline.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion | toString) | quote }}
{{- end }}

{{/* Not empty if new nodes use the installation's own authority. */}}
{{- define "trunkline.ownAuthority" -}}
{{ if and .Values.tls.ownAuthority (not .Values.tls.secret) }}true{{ end }}
{{- end }}

{{/* Commands that set $scheme, the scheme of the nodes' URLs. */}}
{{- define "trunkline.scheme" -}}
{{- if include "trunkline.ownAuthority" . -}}
python3 -c "$CHOOSE_SCHEME"
read -r scheme <scheme
{{- else -}}
scheme={{ ternary "https" "http" (not (empty .Values.tls.secret)) }}
{{- end }}
{{- end }}

{{/* The domain with the name of each node. */}}
{{- define "trunkline.domain" -}}
{{ include "trunkline.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "trunkline.names" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: FIRST_NODE
  value: {{ include "trunkline.name" . }}-0.{{ include "trunkline.domain" . }}
{{- end }}

{{- define "trunkline.env" -}}
{{ include "trunkline.names" . }}
{{- if include "trunkline.ownAuthority" . }}
- name: CHOOSE_SCHEME
  value: {{ .Files.Get "files/choose_scheme.py" | quote }}
{{- if .Values.store }}
- {name: HAS_ETCD, value: "1"}
{{- end }}
{{- end }}
{{- if .Values.tls.secret }}
- {name: TRUNKLINE_CA_CERT, value: /run/tls/ca.crt}
{{- else }}
- {name: TRUNKLINE_INSECURE, value: "1"}  # for nodes that use plain HTTP
{{- end }}
{{- end }}

{{- define "trunkline.securityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{- define "trunkline.mounts" -}}
- {name: state, mountPath: /var/lib/trunkline}
- {name: tmp, mountPath: /tmp}
{{- if .Values.tls.secret }}
- {name: tls, mountPath: /run/tls, readOnly: true}
{{- end }}
{{- end }}
