{{- /* The container of the server. Patches of values count on the order of containers, mounts and variables: new ones go to the end. */ -}}
{{- define "nats.container" -}}
name: nats
{{- include "nats.image" (list . .Values.container.image) }}
args:
  - --config
  - /etc/nats-config/nats.conf
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  - name: SERVER_NAME
    value: {{ printf "%s$(POD_NAME)" .Values.config.serverNamePrefix | quote }}
  {{- include "nats.env" .Values.container.env | indent 2 }}
ports:
  {{- range .nats.listeners }}
  - {{ merge (dict "name" .name "containerPort" .port) (get ($.Values.container.ports | default dict) .name | default dict) | toYaml | nindent 4 }}
  {{- end }}
volumeMounts:
  - name: config
    mountPath: /etc/nats-config
  - name: pid
    mountPath: /var/run/nats
  {{- with .Values.config.jetstream }}
  {{- if and .enabled .fileStore.enabled .fileStore.pvc.enabled }}
  - name: {{ .fileStore.pvc.name | quote }}
    mountPath: {{ .fileStore.dir | quote }}
  {{- end }}
  {{- end }}
  {{- with .Values.config.resolver }}
  {{- if and .enabled .pvc.enabled }}
  - name: {{ .pvc.name | quote }}
    mountPath: {{ .dir | quote }}
  {{- end }}
  {{- end }}
  {{- include "nats.caMount" . | indent 2 }}
  {{- range include "nats.certificates" . | fromYamlArray }}
  - name: {{ .name }}
    mountPath: {{ .dir | quote }}
  {{- end }}
resources:
  {{- toYaml (.Values.container.resources | default dict) | nindent 2 }}
{{ include "nats.containerSecurity" . }}
{{ include "nats.probes" . }}
lifecycle:
  preStop:
    exec:
      # When this returns, the container is told to stop, which may end the server at once: so it waits until the clients have moved on.
      command:
        - sh
        - -c
        - >-
          nats-server --signal ldm=/var/run/nats/nats.pid &&
          while kill -0 "$(cat /var/run/nats/nats.pid)" 2>/dev/null; do sleep 1; done
{{- end -}}

{{- /*
A restart mends failed writes and a server that hangs, not a damaged stream or a lame duck; so no probe asks for single streams. The store is
read before the port opens: for that there are 15 minutes.

Only the start of a pod with replicas waits for its streams: until they have caught up, the majority cannot spare the next pod. Later probes do
not, or an election would take all pods from their clients at once.
*/ -}}
{{- define "nats.probes" -}}
{{- $replicates := and .Values.config.cluster.enabled .Values.config.jetstream.enabled }}
{{- range $probe, $times := dict
  "startupProbe" (dict "initialDelaySeconds" 1 "periodSeconds" 2 "failureThreshold" 450)
  "readinessProbe" (dict "initialDelaySeconds" 0 "periodSeconds" 5 "failureThreshold" 2)
  "livenessProbe" (dict "initialDelaySeconds" 0 "periodSeconds" 30 "failureThreshold" 3)
}}
{{ $probe }}:
  {{- if $.Values.config.monitor.enabled }}
  httpGet:
    path: {{ printf "%s/healthz%s" (include "nats.basePath" $) (ternary "" "?js-enabled-only=true" (and $replicates (eq $probe "startupProbe"))) }}
    port: monitor
    scheme: {{ ternary "HTTPS" "HTTP" $.Values.config.monitor.tls.enabled }}
  {{- else }}
  tcpSocket:
    port: nats
  {{- end }}
  successThreshold: 1
  timeoutSeconds: 5
  {{- toYaml $times | nindent 2 }}
{{- end }}
{{- end -}}

{{- /* The path above all monitoring pages, without a slash at its end. */ -}}
{{- define "nats.basePath" -}}
{{- with .nats.config.http_base_path -}}
{{- printf "/%s" (trimAll "/" .) | trimSuffix "/" -}}
{{- end -}}
{{- end -}}

{{- define "nats.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  capabilities:
    drop:
      - ALL
  readOnlyRootFilesystem: true
{{- end -}}

{{- /* The name of an image; without a tag it is that of this version. Input: the root, the values of the image. */ -}}
{{- define "nats.image" -}}
{{- $global := (index . 0).Values.global.image | default dict -}}
{{- $image := index . 1 -}}
{{- $name := printf "%s:%v" $image.repository ($image.tag | default (index . 0).Chart.AppVersion) -}}
{{- if $image.digest -}}
{{- $name = printf "%s@%s" $image.repository $image.digest -}}
{{- end -}}
{{- with $image.registry | default $global.registry -}}
{{- $name = printf "%s/%s" . $name -}}
{{- end }}
image: {{ $image.fullImageName | default $name | quote }}
{{- with $image.pullPolicy | default $global.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end -}}

{{- /* Empty if the release runs the official image of nats-server. */ -}}
{{- define "nats.isOwnImage" -}}
{{- if not (regexMatch "(^|/)nats(:|@|$)" .nats.container.image) -}}
yes
{{- end -}}
{{- end -}}

{{- /* Variables from a map: a text, or what else Kubernetes takes, such as valueFrom. */ -}}
{{- define "nats.env" -}}
{{- range $name, $value := . }}
- name: {{ $name | quote }}
{{- if kindIs "map" $value }}
  {{- toYaml $value | nindent 2 }}
{{- else }}
  value: {{ kindIs "string" $value | ternary $value (toRawJson $value) | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* Tells the server to read its configuration again when a file of it has changed. */ -}}
{{- define "nats.reloader" -}}
name: reloader
{{- include "nats.image" (list . .Values.reloader.image) }}
args:
  - -pid
  - /var/run/nats/nats.pid
  - -config
  - /etc/nats-config/nats.conf
  {{- include "nats.watchedFiles" .nats.config | indent 2 }}
{{- with .Values.reloader.env }}
env:
  {{- include "nats.env" . | indent 2 }}
{{- end }}
volumeMounts:
  - name: pid
    mountPath: /var/run/nats
  {{- range $mount := .nats.container.volumeMounts }}
  {{- $wanted := false }}
  {{- range $.Values.reloader.natsVolumeMountPrefixes }}
  {{- $wanted = or $wanted (hasPrefix . $mount.mountPath) }}
  {{- end }}
  {{- if and $wanted (ne $mount.name "pid") }}
  - {{ toYaml $mount | nindent 4 }}
  {{- end }}
  {{- end }}
{{ include "nats.containerSecurity" . }}
{{- end -}}

{{- /* The files that a configuration names, as arguments: certificates, keys and includes. */ -}}
{{- define "nats.watchedFiles" -}}
{{- if kindIs "map" . }}
{{- range $key, $value := . }}
{{- if has $key (list "cert_file" "key_file" "ca_file") }}
- -config
- {{ $value | quote }}
{{- else if hasSuffix "$include" $key }}
- -config
- {{ clean (printf "/etc/nats-config/%s" $value) | quote }}
{{- else }}
{{- include "nats.watchedFiles" $value }}
{{- end }}
{{- end }}
{{- else if kindIs "slice" . }}
{{- range . }}
{{- include "nats.watchedFiles" . }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* Translates nats-server's monitoring pages for Prometheus: for dashboards that were made for it. */ -}}
{{- define "nats.promExporter" -}}
name: prom-exporter
{{- include "nats.image" (list . .Values.promExporter.image) }}
args:
  - -port={{ .Values.promExporter.port }}
  - -connz
  - -routez
  - -subz
  - -varz
  - -prefix=nats
  - -use_internal_server_id
  {{- if .Values.config.jetstream.enabled }}
  - -jsz=all
  {{- end }}
  {{- if .Values.config.leafnodes.enabled }}
  - -leafz
  {{- end }}
  {{- if .Values.config.gateway.enabled }}
  - -gatewayz
  {{- end }}
  - {{ printf "%s://%s:%d%s/" (ternary "https" "http" .Values.config.monitor.tls.enabled) .Values.promExporter.monitorDomain (int .Values.config.monitor.port) (include "nats.basePath" .) }}
{{- with .Values.promExporter.env }}
env:
  {{- include "nats.env" . | indent 2 }}
{{- end }}
ports:
  - name: prom-metrics
    containerPort: {{ .Values.promExporter.port }}
{{ include "nats.containerSecurity" . }}
{{- end -}}
