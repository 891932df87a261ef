{{- /* The configuration of the server, as YAML; _conf.tpl writes it in the language of nats.conf. `<< >>` holds what must not be quoted there. */ -}}
{{- define "nats.config" -}}
{{- $config := .Values.config -}}
server_name: << $SERVER_NAME >>
pid_file: /var/run/nats/nats.pid
port: {{ $config.nats.port }}
{{- include "nats.config.tls" (list . "nats") }}
{{- if $config.monitor.enabled }}
{{ ternary "https_port" "http_port" $config.monitor.tls.enabled }}: {{ $config.monitor.port }}
{{- end }}
{{- if $config.profiling.enabled }}
prof_port: {{ $config.profiling.port }}
{{- end }}

# The pod's terminationGracePeriodSeconds follows these.
lame_duck_duration: 30s
lame_duck_grace_period: 10s

{{- range $part := list "jetstream" "cluster" "gateway" "leafnodes" "websocket" "mqtt" "console" "resolver" }}
{{- $values := get $config $part }}
{{- if $values.enabled }}
{{ $part }}:
  {{- include "nats.object" (dict "template" (printf "nats.config.%s" $part) "input" $ "values" $values "path" (printf "config.%s" $part)) | nindent 2 }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "nats.config.jetstream" -}}
{{- $file := .Values.config.jetstream.fileStore -}}
{{- $memory := .Values.config.jetstream.memoryStore -}}
{{- if $file.enabled }}
store_dir: {{ $file.dir | quote }}
{{- with $file.maxSize | default (include "nats.volumeForStreams" .) }}
max_file_store: {{ include "nats.size" . }}
{{- end }}
{{- else }}
max_file_store: 0
{{- end }}
{{- if not $memory.enabled }}
max_memory_store: 0
{{- else if $memory.maxSize }}
max_memory_store: {{ include "nats.size" $memory.maxSize }}
{{- end }}
{{- end -}}

{{- /*
A tenth of the volume stays free for the file system and the journal: the server refuses messages before the disk is full, not after. In an upgrade,
a claim keeps its size whatever the values say, so the smallest counts.
*/ -}}
{{- define "nats.volumeForStreams" -}}
{{- with .Values.config.jetstream.fileStore.pvc -}}
{{- if .enabled -}}
{{- $bytes := include "nats.bytes" .size | int64 -}}
{{- $pvc := . -}}
{{- $pods := ternary (int $.Values.config.cluster.replicas) 1 $.Values.config.cluster.enabled -}}
{{- range $index := until (ternary $pods 0 $.Release.IsUpgrade) -}}
  {{- with include "nats.lookup" (list $ "v1" "PersistentVolumeClaim" (printf "%s-%s-%d" $pvc.name $.Values.statefulSet.name $index)) | fromJson -}}
    {{- $bytes = min $bytes (include "nats.bytes" .spec.resources.requests.storage | int64) -}}
  {{- end -}}
{{- end -}}
{{- printf "%dMi" (div (mul $bytes 9) 10485760) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "nats.config.cluster" -}}
{{- $cluster := .Values.config.cluster -}}
{{- $login := "" -}}
{{- if and $cluster.routeURLs.user $cluster.routeURLs.password -}}
{{- $login = printf "%s:%s@" (urlquery $cluster.routeURLs.user) (urlquery $cluster.routeURLs.password) | replace "+" "%20" -}}
{{- end -}}
{{- $domain := .Values.headlessService.name -}}
{{- if $cluster.routeURLs.useFQDN -}}
{{- $domain = printf "%s.%s.svc.%s" $domain (include "nats.namespace" .) $cluster.routeURLs.k8sClusterDomain -}}
{{- end -}}
name: {{ .Values.statefulSet.name | quote }}
port: {{ $cluster.port }}
no_advertise: {{ $cluster.noAdvertise }}
routes:
{{- range $index := until (int $cluster.replicas) }}
- {{ printf "%s://%s%s-%d.%s:%d" (ternary "tls" "nats" $cluster.tls.enabled) $login $.Values.statefulSet.name $index $domain (int $cluster.port) | quote }}
{{- end }}
{{- if $login }}
authorization:
  user: {{ $cluster.routeURLs.user | quote }}
  password: {{ $cluster.routeURLs.password | quote }}
{{- end }}
{{- include "nats.config.tls" (list . "cluster") }}
{{- end -}}

{{- define "nats.config.gateway" -}}
name: {{ .Values.statefulSet.name | quote }}
port: {{ .Values.config.gateway.port }}
{{- include "nats.config.tls" (list . "gateway") }}
{{- end -}}

{{- define "nats.config.leafnodes" -}}
port: {{ .Values.config.leafnodes.port }}
no_advertise: true
{{- include "nats.config.tls" (list . "leafnodes") }}
{{- end -}}

{{- define "nats.config.websocket" -}}
port: {{ .Values.config.websocket.port }}
{{- if not .Values.config.websocket.tls.enabled }}
no_tls: true
{{- end }}
{{- include "nats.config.tls" (list . "websocket") }}
{{- end -}}

{{- define "nats.config.mqtt" -}}
port: {{ .Values.config.mqtt.port }}
{{- include "nats.config.tls" (list . "mqtt") }}
{{- end -}}

{{- define "nats.config.console" -}}
port: {{ .Values.config.console.port }}
{{- include "nats.config.tls" (list . "console") }}
{{- end -}}

{{- define "nats.config.resolver" -}}
dir: {{ .Values.config.resolver.dir | quote }}
{{- end -}}

{{- /* The block `tls` of a listener, if it is on. Input: the root, the listener. */ -}}
{{- define "nats.config.tls" -}}
{{- $root := index . 0 -}}
{{- $listener := index . 1 -}}
{{- $tls := (get $root.Values.config $listener).tls -}}
{{- if $tls.enabled }}
tls:
  {{- include "nats.object" (dict "template" "nats.config.tlsFiles" "input" (list $root $tls) "values" $tls "path" (printf "config.%s.tls" $listener)) | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "nats.config.tlsFiles" -}}
{{- $root := index . 0 -}}
{{- $tls := index . 1 -}}
{{- if $tls.secretName }}
cert_file: {{ printf "%s/%s" (trimSuffix "/" $tls.dir) ($tls.cert | default "tls.crt") | quote }}
key_file: {{ printf "%s/%s" (trimSuffix "/" $tls.dir) ($tls.key | default "tls.key") | quote }}
{{- end }}
{{- with include "nats.caFile" $root }}
ca_file: {{ . | quote }}
{{- end }}
{{- end -}}

{{- /* Path of the common CA certificate; nothing if there is none. */ -}}
{{- define "nats.caFile" -}}
{{- with .Values.tlsCA -}}
{{- if and .enabled (or .configMapName .secretName) -}}
{{- printf "%s/%s" (trimSuffix "/" .dir) (.key | default "ca.crt") -}}
{{- end -}}
{{- end -}}
{{- end -}}
