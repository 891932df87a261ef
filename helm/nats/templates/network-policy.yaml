{{- include "nats.prepare" . }}
{{- if .Values.networkPolicy.enabled }}
{{- include "nats.object" (dict "template" "nats.networkPolicy" "input" . "values" .Values.networkPolicy "path" "networkPolicy") }}
{{- end }}

{{- define "nats.networkPolicy" -}}
{{- $own := include "nats.selectorLabels" . | fromYaml -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "nats.metadata" (list . .Values.networkPolicy.name "nats") }}
spec:
  podSelector:
    matchLabels: {{ toJson $own }}
  policyTypes:
    - Ingress
  ingress:
    - ports: {{ include "nats.policyPorts" (list . "nats" "leafnodes" "websocket" "mqtt" "gateway") }}
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- if .Values.config.cluster.enabled }}
    - ports: {{ include "nats.policyPorts" (list . "cluster") }}
      from:
        - podSelector:
            matchLabels: {{ toJson $own }}
    {{- end }}
    {{- if and .Values.config.console.enabled .Values.networkPolicy.console }}
    - ports: {{ include "nats.policyPorts" (list . "console") }}
      from: {{ toJson .Values.networkPolicy.console }}
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports: {{ include "nats.policyPorts" (list $ "monitor" "profiling" "prom-metrics") }}
      from: {{ toJson . }}
    {{- end }}
{{- end }}

{{- /* Those of the named ports that are open, as JSON. */ -}}
{{- define "nats.policyPorts" -}}
{{- $ports := list -}}
{{- range (first .).nats.listeners -}}
{{- if has .name (rest $) -}}
{{- $ports = append $ports (dict "port" .name) -}}
{{- end -}}
{{- end -}}
{{- if and (first .).Values.promExporter.enabled (has "prom-metrics" .) -}}
{{- $ports = append $ports (dict "port" "prom-metrics") -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}
