{{- /* An object in the release's namespace as JSON; {} if there is none, or no cluster to ask. Input: the root, its apiVersion, kind and name. */ -}}
{{- define "nats.lookup" -}}
{{- lookup (index . 1) (index . 2) (include "nats.namespace" (index . 0)) (index . 3) | toJson -}}
{{- end -}}
