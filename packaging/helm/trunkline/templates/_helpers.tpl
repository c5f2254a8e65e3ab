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

{{- define "trunkline.scheme" -}}
{{ ternary "https" "http" (not (empty .Values.tls.secret)) }}
{{- end }}

{{/* The domain with the name of each node. */}}
{{- define "trunkline.domain" -}}
{{ include "trunkline.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The URL of the first node. */}}
{{- define "trunkline.first" -}}
{{ include "trunkline.scheme" . }}://{{ include "trunkline.name" . }}-0.{{ include "trunkline.domain" . }}:8300
{{- end }}

{{- define "trunkline.env" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
{{- if .Values.tls.secret }}
- {name: TRUNKLINE_CA_CERT, value: /run/tls/ca.crt}
{{- else }}
- {name: TRUNKLINE_INSECURE, value: "1"}  # plain HTTP between the nodes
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
