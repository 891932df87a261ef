{{- /* What Helm prints after an installation. */ -}}
{{- define "nats.notes" -}}
{{- $namespace := include "nats.namespace" . -}}
{{- if .Values.service.enabled -}}
Clients in the cluster connect to nats://{{ .Values.service.name }}.{{ $namespace }}:{{ .Values.config.nats.port }}
{{- else -}}
Clients in the cluster connect to nats://{{ .Values.headlessService.name }}.{{ $namespace }}:{{ .Values.config.nats.port }}
{{- end }}
{{- if .Values.natsBox.enabled }}
Try it:  kubectl -n {{ $namespace }} exec -it deploy/{{ .Values.natsBox.deployment.name }} -- nats rtt
{{- end }}
{{- if .Values.config.console.enabled }}
Console: kubectl -n {{ $namespace }} port-forward {{ .Values.statefulSet.name }}-0 {{ .Values.config.console.port }}
{{- end }}
{{- range include "nats.hints" . | fromYamlArray }}

Note: {{ . }}
{{- end }}
{{ end -}}

{{- /* What works, but is perhaps not meant so. */ -}}
{{- define "nats.hints" -}}
{{- $image := .nats.container.image -}}
{{- if regexMatch "(^|/)nats(:|@|$)" $image }}
- {{ printf "the image %s is the official nats-server. Remove container.image from your values to run the server that this chart is made for." $image | toJson }}
{{- else if not (dig "resources" "limits" "memory" "" .nats.container) }}
- "container.resources.limits.memory is not set, so the server takes its share of the node's memory."
{{- end }}
{{- if and .Values.config.jetstream.enabled .Values.config.jetstream.fileStore.enabled (has "scratch-jetstream" .nats.scratch) }}
- "streams have no volume and are gone with their pod: see config.jetstream.fileStore.pvc."
{{- end }}
{{- with .Values.config.jetstream.fileStore }}
{{- if and $.Values.config.jetstream.enabled .enabled .pvc.enabled .maxSize (gt (include "nats.bytes" .maxSize | int64) (include "nats.bytes" .pvc.size | int64)) }}
- {{ printf "streams may take %v, more than their volume of %v. On a full disk the server is not ready, and restarts: unless the volume was enlarged by hand, leave config.jetstream.fileStore.maxSize empty." .maxSize .pvc.size | toJson }}
{{- end }}
{{- end }}
{{- if and .Values.config.cluster.enabled .Values.config.jetstream.enabled }}
{{- if eq (int .Values.config.cluster.replicas) 2 }}
- "with 2 servers, replicated streams stop whenever one pod is away: set config.cluster.replicas to 3."
{{- end }}
{{- if not .Values.config.monitor.enabled }}
- "without config.monitor a rollout does not wait for replicas to catch up, and streams may pause during it."
{{- end }}
{{- end }}
{{- if .Release.IsUpgrade }}
{{- with (include "nats.configCheck" . | fromYaml).unconfirmed }}
- {{ printf "the configuration was not tested before this upgrade, because the pod of the check might not have found %s." (join ", " .) | toJson }}
{{- end }}
{{- end }}
{{- if and .Values.tlsCA.enabled (not (include "nats.caFile" .)) }}
- "tlsCA.enabled does nothing without tlsCA.configMapName or tlsCA.secretName."
{{- end }}
{{- $keys := keys .nats.config | join " " }}
{{- if and .Values.config.resolver.enabled (not (regexMatch "\\$include|\\b(operators?|roots?|root_operators?|trusted(_keys)?)\\b" $keys)) }}
- "config.resolver keeps the accounts of an operator, and there is none: set operator and system_account below config.merge to what nsc generate config --nats-resolver prints."
{{- end }}
{{- with .Values.config.websocket }}
{{- if and .ingress.enabled (not (and .enabled .ingress.hosts $.Values.service.enabled $.Values.service.ports.websocket.enabled)) }}
- "config.websocket.ingress does nothing without ingress.hosts, config.websocket.enabled and the port websocket of the service."
{{- end }}
{{- end }}
{{- /* The official chart ignores these, so values files that work with it have them. */}}
{{- if hasKey .Values.promExporter.podMonitor "labels" }}
- "promExporter.podMonitor.labels is ignored, as by the official chart: put labels into promExporter.podMonitor.merge.metadata.labels."
{{- end }}
{{- if hasKey .Values.service.ports "promExporter" }}
- "service.ports.promExporter is ignored, as by the official chart: scrape the pods with promExporter.podMonitor.enabled, or add the port by service.patch."
{{- end }}
{{- $grace := dig "spec" "terminationGracePeriodSeconds" "" (.Values.podTemplate.merge | default dict) }}
{{- $drain := include "nats.seconds" (.nats.config.lame_duck_duration | default "2m") }}
{{- if and $grace (lt (int $grace) (int $drain)) }}
- {{ printf "terminationGracePeriodSeconds is %v, but clients are given %s seconds to move on (lame_duck_duration): the last ones will be cut off." $grace $drain | toJson }}
{{- end }}
{{- end -}}
