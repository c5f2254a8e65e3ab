# Maintenance of the cluster's machines stops one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "trunkline.name" . | quote }}
  labels: {{- include "trunkline.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "trunkline.selector" . | nindent 6 }}
