{{- /* Stops with one message that names everything in the values that cannot work, and what to do about it. */ -}}
{{- define "nats.check" -}}
{{- $problems := concat
  (include "nats.check.image" . | fromYamlArray)
  (include "nats.check.cluster" . | fromYamlArray)
  (include "nats.check.monitoring" . | fromYamlArray)
  (include "nats.check.certificates" . | fromYamlArray)
  (include "nats.check.contexts" . | fromYamlArray)
  (include "nats.check.memory" . | fromYamlArray)
  (include "nats.check.claims" . | fromYamlArray)
  (include "nats.check.restore" . | fromYamlArray)
-}}
{{- if $problems -}}
{{- fail (printf "\n\nThese values cannot work:\n\n- %s\n" (join "\n- " $problems)) -}}
{{- end -}}
{{- end -}}

{{- /* A values file of the official chart may name the official image, or a version of it, and leave the other half to the chart. */ -}}
{{- define "nats.check.image" -}}
{{- $image := .Values.container.image -}}
{{- if and (eq $image.repository "nats-broker") (regexMatch "^2\\.[0-9]+\\.[0-9]+" (toString $image.tag)) (not $image.fullImageName) }}
- {{ printf "container.image.tag is %v, a version of the official nats image: remove it to run this server, or set container.image.repository to nats to run that one" $image.tag | toJson }}
{{- end }}
{{- $official := regexMatch "(^|(^|/)library/|docker\\.io/)nats$" (toString $image.repository) }}
{{- if and $official (not $image.tag) (hasSuffix (printf "nats:%s" .Chart.AppVersion) .nats.container.image) }}
- {{ printf "container.image.repository is %s, the official nats image, which has no tag %s: remove it to run this server, or set container.image.tag to a version of nats-server to run that one" $image.repository .Chart.AppVersion | toJson }}
{{- end }}
{{- end -}}

{{- /* Kubernetes would refuse the StatefulSet, but only after Helm has changed the configuration. */ -}}
{{- define "nats.check.claims" -}}
{{- if .Release.IsUpgrade }}
{{- $installed := include "nats.lookup" (list . "apps/v1" "StatefulSet" .Values.statefulSet.name) | fromJson }}
{{- range $wanted := include "nats.claims" . | fromYamlArray }}
{{- range dig "spec" "volumeClaimTemplates" list $installed }}
{{- $has := .spec.resources.requests.storage }}
{{- $wants := $wanted.spec.resources.requests.storage }}
{{- if and (eq .metadata.name $wanted.metadata.name) (ne (include "nats.bytes" $has) (include "nats.bytes" $wants)) }}
- {{ printf "the volumes %s are to have %v, but the installed StatefulSet has %v, which Kubernetes does not let an upgrade change: keep pvc.size, or enlarge each claim with kubectl patch, run kubectl delete statefulset %s --cascade=orphan, and upgrade again" .metadata.name $wants $has $.Values.statefulSet.name | toJson }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* A pod takes a claim that exists as it is, so its snapshot would be ignored. */ -}}
{{- define "nats.check.restore" -}}
{{- if and .Values.restoreFrom (not (include "nats.claims" . | fromYamlArray)) }}
- "restoreFrom needs volumes: enable config.jetstream and its fileStore.pvc"
{{- end }}
{{- $taken := list }}
{{- range include "nats.claimsToRestore" . | fromYamlArray }}
{{- $present := include "nats.lookup" (list $ "v1" "PersistentVolumeClaim" .metadata.name) | fromJson }}
{{- if and $present (ne .spec.dataSource.name (dig "spec" "dataSource" "name" "" $present)) }}
{{- $taken = append $taken .metadata.name }}
{{- end }}
{{- end }}
{{- if $taken }}
- {{ printf "restoreFrom is %s, but the claims %s have other data: remove the value to keep that data, or uninstall the release, delete the claims, and install it again" .Values.restoreFrom (join ", " $taken) | toJson }}
{{- else if and (include "nats.claimsToRestore" . | fromYamlArray) (include "nats.upgradedStatefulSet" . | fromJson) }}
- {{ printf "restoreFrom is %s, but the StatefulSet %s was not installed from that backup: remove the value, or uninstall the release, delete the claims, and install it again" .Values.restoreFrom .Values.statefulSet.name | toJson }}
{{- end }}
{{- end -}}

{{- define "nats.check.cluster" -}}
{{- $cluster := .Values.config.cluster -}}
{{- if and $cluster.enabled .Values.config.jetstream.enabled (lt (int $cluster.replicas) 2) }}
- {{ printf "config.cluster.replicas is %v, but JetStream needs 2 servers in a cluster, and 3 to go on without one of them: raise it, or set config.cluster.enabled to false for a single server" $cluster.replicas | toJson }}
{{- end }}
{{- if and $cluster.enabled (ne (empty $cluster.routeURLs.user) (empty $cluster.routeURLs.password)) }}
- "config.cluster.routeURLs has only one of user and password: set both or neither"
{{- end }}
{{- $keys := keys .nats.config | join " " }}
{{- if and .Values.config.gateway.enabled .Values.config.leafnodes.enabled (not (regexMatch "\\$include|\\bsystem(_account)?\\b" $keys)) }}
- "config.gateway and config.leafnodes together need a system account: add one to config.merge.accounts, and its name as config.merge.system_account"
{{- end }}
{{- end -}}

{{- define "nats.check.monitoring" -}}
{{- if and .Values.config.monitor.enabled .Values.config.monitor.tls.enabled (not .Values.config.nats.tls.enabled) }}
- "config.monitor.tls.enabled needs the certificate of config.nats.tls: enable that, too"
{{- end }}
{{- if not .Values.config.monitor.enabled }}
{{- range $name, $enabled := dict "promExporter" .Values.promExporter.enabled "metrics.podMonitor" .Values.metrics.podMonitor.enabled "metrics.prometheusRule" .Values.metrics.prometheusRule.enabled }}
{{- if $enabled }}
- {{ $name }}.enabled reads the monitoring port, which config.monitor.enabled switches off; change one of them
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "nats.check.certificates" -}}
{{- range .nats.listeners }}
{{- if and .tls (ne .name "monitor") }}
{{- $block := (ternary $.nats.config (get $.nats.config .name) (eq .name "nats")).tls | default dict }}
{{- if not (or $block.cert_file $block.certs (regexMatch "\\$include" (keys $block | join " "))) }}
- {{ printf "config.%s.tls.enabled needs a certificate: set config.%s.tls.secretName to a secret of the type kubernetes.io/tls" .name .name | toJson }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "nats.check.contexts" -}}
{{- with .Values.natsBox }}
{{- if and .enabled .contexts .defaultContextName (not (hasKey .contexts .defaultContextName)) }}
- {{ printf "natsBox.defaultContextName is %s, but natsBox.contexts has only %s" .defaultContextName (keys .contexts | sortAlpha | join ", ") | toJson }}
{{- end }}
{{- end }}
{{- end -}}

{{- /*
The launcher gives the heap 40 % of the container's limit, and streams in memory may take five eighths of the heap less 16 MiB: a quarter of the
limit less 16 MiB. Says nothing where options of the JVM decide, or where another server runs.
*/ -}}
{{- define "nats.check.memory" -}}
{{- $limit := dig "resources" "limits" "memory" "" .nats.container -}}
{{- $bytes := include "nats.bytes" $limit | int64 -}}
{{- $own := include "nats.isOwnImage" . -}}
{{- $tuned := regexMatch "\"NATS_SERVER_JAVA_OPTS\"" (toJson .nats.container.env) -}}
{{- if and $own $limit (lt $bytes 268435456) }}
- {{ printf "container.resources.limits.memory is %v, and the server needs 256Mi at least: raise it" $limit | toJson }}
{{- else if and $own $limit (not $tuned) }}
{{- $streams := "" }}
{{- if kindIs "map" .nats.config.jetstream }}
{{- $streams = .nats.config.jetstream.max_memory_store }}
{{- end }}
{{- $wanted := include "nats.bytes" $streams | int64 }}
{{- $room := sub (div $bytes 4) 16777216 }}
{{- if gt $wanted $room }}
- {{ printf "Streams in memory may take %s (config.jetstream.memoryStore.maxSize), but a container of %v has room for %dMi of them: set container.resources.limits.memory to %dMi, or leave maxSize empty, which takes what there is" (toString $streams | trimPrefix "<<" | trimSuffix ">>" | trim) $limit (div $room 1048576) (div (add (mul (add $wanted 16777216) 4) 1048575) 1048576) | toJson }}
{{- end }}
{{- end }}
{{- end -}}
