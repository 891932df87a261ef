{{- include "nats.prepare" . }}
{{- if .Values.metrics.podMonitor.enabled }}
{{- include "nats.object" (dict "template" "nats.podMonitor" "input" . "values" .Values.metrics.podMonitor "path" "metrics.podMonitor") }}
{{- end }}
{{- if and .Values.promExporter.enabled .Values.promExporter.podMonitor.enabled }}
---
{{ include "nats.object" (dict "template" "nats.exporterMonitor" "input" . "values" .Values.promExporter.podMonitor "path" "promExporter.podMonitor") }}
{{- end }}
{{- if .Values.metrics.dashboard.enabled }}
---
{{ include "nats.object" (dict "template" "nats.dashboard" "input" . "values" .Values.metrics.dashboard "path" "metrics.dashboard") }}
{{- end }}
{{- if .Values.metrics.prometheusRule.enabled }}
---
{{ include "nats.object" (dict "template" "nats.prometheusRule" "input" . "values" .Values.metrics.prometheusRule "path" "metrics.prometheusRule") }}
{{- end }}

{{- define "nats.prometheusRule" -}}
{{- $pods := printf `namespace="%s",pod=~"%s-[0-9]+"` (include "nats.namespace" .) .Values.statefulSet.name -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "nats.metadata" (list . .Values.metrics.prometheusRule.name "nats") }}
spec:
  {{- .Files.Get "alerts/nats.yaml" | replace `job="nats"` $pods | nindent 2 }}
{{- end }}

{{- define "nats.podMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "nats.metadata" (list . .Values.metrics.podMonitor.name "nats") }}
spec:
  selector:
    matchLabels:
      {{- include "nats.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: monitor
      path: /actuator/prometheus
      {{- if .Values.config.monitor.tls.enabled }}
      scheme: https
      # The certificate is for the names that clients use, not for the addresses of pods.
      tlsConfig:
        insecureSkipVerify: true
      {{- end }}
{{- end }}

{{- define "nats.exporterMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "nats.metadata" (list . .Values.promExporter.podMonitor.name "nats") }}
spec:
  selector:
    matchLabels:
      {{- include "nats.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: prom-metrics
{{- end }}

{{- define "nats.dashboard" -}}
{{- $metadata := include "nats.metadata" (list . .Values.metrics.dashboard.name "nats") | fromYaml -}}
{{- $_ := set $metadata.metadata "labels" (merge dict .Values.metrics.dashboard.labels $metadata.metadata.labels) -}}
apiVersion: v1
kind: ConfigMap
{{ toYaml $metadata }}
data:
  nats.json: {{ .Files.Get "dashboards/nats.json" | toJson }}
{{- end }}
