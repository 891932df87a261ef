{{- include "nats.prepare" . }}
{{- include "nats.object" (dict "template" "nats.statefulSet" "input" . "values" .Values.statefulSet "path" "statefulSet") }}

{{- define "nats.statefulSet" -}}
{{- $claims := include "nats.claimTemplates" . -}}
{{- $backup := include "nats.restoredFrom" (fromJsonArray $claims) -}}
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
  volumeClaimTemplates: {{ $claims }}
  replicas: {{ include "nats.replicas" . }}
  template:
    {{- $pod := include "nats.object" (dict "template" "nats.pod" "input" . "values" .Values.podTemplate "path" "podTemplate") | fromYaml }}
    {{- /* After the merge, which replaces lists. */}}
    {{- if and $backup .Values.config.cluster.enabled .Values.config.jetstream.enabled .Values.config.jetstream.fileStore.enabled }}
    {{- $_ := set $pod.spec "initContainers" (append ($pod.spec.initContainers | default list) (include "nats.restoreContainer" (list . $backup) | fromYaml)) }}
    {{- end }}
    {{- toYaml $pod | nindent 4 }}
{{- end }}

{{- define "nats.replicas" -}}
{{- ternary .Values.config.cluster.replicas 1 .Values.config.cluster.enabled -}}
{{- end }}

{{- /* The installed StatefulSet as JSON; {} unless this is an upgrade that sees it. */ -}}
{{- define "nats.upgradedStatefulSet" -}}
{{- if .Release.IsUpgrade -}}
{{- include "nats.lookup" (list . "apps/v1" "StatefulSet" .Values.statefulSet.name) -}}
{{- else -}}
{}
{{- end -}}
{{- end -}}

{{- /*
The templates name the backup because they cannot change: Kubernetes itself then refuses another backup for running servers, also where the
chart sees no cluster. For the same reason, the annotations stay when the value goes.

A restore has made Helm the owner of claims, and Helm would delete one that has since replaced them, unless that one is to be kept, too.
*/ -}}
{{- define "nats.claimTemplates" -}}
{{- $claims := include "nats.claims" . | fromYamlArray -}}
{{- $installed := dig "spec" "volumeClaimTemplates" list (include "nats.upgradedStatefulSet" . | fromJson) -}}
{{- with $backup := .Values.restoreFrom | default (include "nats.restoredFrom" $installed) -}}
  {{- range $claims -}}
    {{- $_ := mergeOverwrite .metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep" "nats-broker/restored-from" $backup)) -}}
  {{- end -}}
{{- end -}}
{{- toJson $claims -}}
{{- end -}}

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
