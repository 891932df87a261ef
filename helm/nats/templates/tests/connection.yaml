{{- include "nats.prepare" . }}
{{- if .Values.natsBox.enabled }}
{{- include "natsBox.test" . }}
{{- end }}

{{- /* `helm test`: a nats-box that connects as its default context says, and ends. */ -}}
{{- define "natsBox.test" -}}
{{- $pod := include "natsBox.pod" . | fromYaml -}}
{{- $_ := set $pod "apiVersion" "v1" -}}
{{- $_ := set $pod "kind" "Pod" -}}
{{- $_ := set $pod.metadata "name" (printf "%s-test-connection" .Values.statefulSet.name) -}}
{{- with .Values.namespaceOverride -}}
{{- $_ := set $pod.metadata "namespace" . -}}
{{- end -}}
{{- $_ := set $pod.metadata.labels "app.kubernetes.io/component" "test" -}}
{{- $_ := set $pod.metadata "annotations" (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded") -}}
{{- $_ := set $pod.spec "restartPolicy" "Never" -}}
{{- $_ := set (first $pod.spec.containers) "args" (list "nats" "rtt") -}}
{{- toYaml $pod -}}
{{- end }}
