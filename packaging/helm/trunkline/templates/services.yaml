{{- $name := include "trunkline.name" . }}
# For DNS clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name | quote }}
  labels: {{- include "trunkline.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  selector: {{- include "trunkline.selector" . | nindent 4 }}
  ports:
    - {name: dns-udp, protocol: UDP, port: {{ .Values.service.port }}, targetPort: dns-udp}
    - {name: dns-tcp, protocol: TCP, port: {{ .Values.service.port }}, targetPort: dns-tcp}
---
# Gives each node a name, at which the others and the command line reach its API.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "trunkline.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "trunkline.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 8300, targetPort: api}
    - {name: metrics, port: 9153, targetPort: metrics}
