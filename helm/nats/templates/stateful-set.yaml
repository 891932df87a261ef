{{- include "nats.prepare" . }}
{{- include "nats.object" (dict "template" "nats.statefulSet" "input" . "values" .Values.statefulSet "path" "statefulSet") }}

{{- define "nats.statefulSet" -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "nats.metadata" (list . .Values.statefulSet.name "nats") }}
spec:
  # Kubernetes lets nobody change these four in place, nor the volume claims.
  podManagementPolicy: Parallel
  serviceName: {{ .Values.headlessService.name | quote }}
  selector:
    matchLabels:
      {{- include "nats.selectorLabels" . | nindent 6 }}
  volumeClaimTemplates: {{ include "nats.claims" . | fromYamlArray | toJson }}
  replicas: {{ ternary .Values.config.cluster.replicas 1 .Values.config.cluster.enabled }}
  template:
    {{- include "nats.object" (dict "template" "nats.pod" "input" . "values" .Values.podTemplate "path" "podTemplate") | nindent 4 }}
{{- end }}

{{- define "nats.claims" -}}
{{- with .Values.config.jetstream }}
{{- if and .enabled .fileStore.enabled .fileStore.pvc.enabled }}
- {{ include "nats.object" (dict "template" "nats.claim" "input" .fileStore.pvc "values" .fileStore.pvc "path" "config.jetstream.fileStore.pvc") | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.config.resolver }}
{{- if and .enabled .pvc.enabled }}
- {{ include "nats.object" (dict "template" "nats.claim" "input" .pvc "values" .pvc "path" "config.resolver.pvc") | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Kubernetes adds apiVersion and kind to a template without them, which Argo CD then shows as a difference. */ -}}
{{- define "nats.claim" -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .name | quote }}
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: {{ .size | quote }}
  {{- with .storageClassName }}
  storageClassName: {{ . | quote }}
  {{- end }}
{{- end }}
