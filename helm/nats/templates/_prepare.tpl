{{- /*
Begins every file: fills in the names that were left open, replaces $tplYaml in the values, and leaves in .nats what several objects need:
the listeners that are on, the configuration of the server and its container.
*/ -}}
{{- define "nats.prepare" -}}
{{- if not (hasKey . "nats") -}}
{{- include "nats.fillNames" . -}}
{{- $values := dict "value" .Values "root" . "path" "" -}}
{{- include "nats.evaluate" $values -}}
{{- $_ := set . "Values" $values.value -}}
{{- $shared := dict -}}
{{- $_ := set . "nats" $shared -}}
{{- $_ := set $shared "listeners" (include "nats.listeners" . | fromYamlArray) -}}
{{- $_ := set $shared "config" (include "nats.object" (dict "template" "nats.config" "input" . "values" .Values.config "path" "config") | fromYaml) -}}
{{- $_ := set $shared "container" (include "nats.object" (dict "template" "nats.container" "input" . "values" .Values.container "path" "container") | fromYaml) -}}
{{- include "nats.addScratch" . -}}
{{- include "nats.check" . -}}
{{- end -}}
{{- end -}}

{{- /* Each object is named after the release, unless its value says otherwise. Templates in other values refer to these names. */ -}}
{{- define "nats.fillNames" -}}
{{- $fullname := include "nats.fullname" . -}}
{{- range list
  (list .Values.statefulSet "")
  (list .Values.service "")
  (list .Values.serviceAccount "")
  (list .Values.podDisruptionBudget "")
  (list .Values.networkPolicy "")
  (list .Values.promExporter.podMonitor "")
  (list .Values.headlessService "-headless")
  (list .Values.configMap "-config")
  (list .Values.config.jetstream.fileStore.pvc "-js")
  (list .Values.config.resolver.pvc "-resolver")
  (list .Values.config.websocket.ingress "-ws")
  (list .Values.metrics.podMonitor "-metrics")
  (list .Values.metrics.dashboard "-dashboard")
  (list .Values.metrics.prometheusRule "-alerts")
  (list .Values.natsBox.deployment "-box")
  (list .Values.natsBox.serviceAccount "-box")
  (list .Values.natsBox.contextsSecret "-box-contexts")
  (list .Values.natsBox.contentsSecret "-box-contents")
-}}
{{- $object := index . 0 -}}
{{- $name := dict "value" $object.name "root" $ "path" "name" -}}
{{- include "nats.evaluate" $name -}}
{{- $_ := set $object "name" ($name.value | default (printf "%s%s" $fullname (index . 1))) -}}
{{- end -}}
{{- end -}}

{{- /* The ports that the server listens on, as a list of name, port, tls and appProtocol. The order is that of the ports of all objects. */ -}}
{{- define "nats.listeners" -}}
{{- $root := . -}}
{{- range $name := list "nats" "leafnodes" "websocket" "mqtt" "console" "cluster" "gateway" "monitor" "profiling" }}
{{- $listener := get $root.Values.config $name }}
{{- if or (eq $name "nats") $listener.enabled }}
{{- $tls := dig "tls" "enabled" false $listener }}
{{- $http := has $name (list "websocket" "console" "monitor") }}
{{- $https := $tls }}
{{- if and (eq $name "console") (not (get ($listener.merge | default dict) "no_tls")) }}
{{- $websocket := $root.Values.config.websocket }}
{{- $https = or $tls $root.Values.config.nats.tls.enabled (and $websocket.enabled $websocket.tls.enabled) | empty | not }}
{{- end }}
- name: {{ $name }}
  port: {{ $listener.port }}
  tls: {{ $tls }}
  appProtocol: {{ ternary (ternary "https" "http" $https) (ternary "tls" "tcp" $tls) $http }}
{{- end }}
{{- end }}
{{- end -}}
