{{- include "nats.prepare" . }}
{{- $values := .Values.configCheck | default dict }}
{{- if and (dig "enabled" true $values) (include "nats.isOwnImage" .) }}
{{- include "nats.configCheck" (list . $values) }}
{{- end }}

{{- /*
Before an upgrade changes anything, a pod with the new image, variables and volumes tests the new configuration. Nothing of the new release
exists then, so the ConfigMaps and Secrets of the release come along as copies. Input: the root, the values of the check.
*/ -}}
{{- define "nats.configCheck" -}}
{{- $root := index . 0 -}}
{{- $values := index . 1 -}}
{{- $own := dict -}}
{{- $awaitsOthers := false -}}
{{- $config := include "nats.object" (dict "template" "nats.configMap" "input" $root "values" $root.Values.configMap "path" "configMap") | fromYaml -}}
{{- range prepend ($root.Values.extraResources | default list) $config -}}
  {{- if and (kindIs "map" .) (has .kind (list "ConfigMap" "Secret")) -}}
    {{- $_ := set $own (printf "%s/%s" .kind .metadata.name) . -}}
  {{- else -}}
    {{- $awaitsOthers = true -}}
  {{- end -}}
{{- end -}}
{{- $pod := include "nats.object" (dict "template" "nats.configCheckPod" "input" $root "values" $values "path" "configCheck") | fromYaml -}}
{{- $used := dict -}}
{{- include "nats.useCopies" (dict "node" $pod.spec "own" $own "used" $used) -}}
{{- /* Another of the extraResources, such as a Certificate, may yet produce a secret, for which the pod would wait in vain. */ -}}
{{- $isPossible := true -}}
{{- range $key, $reference := $used -}}
  {{- if and $awaitsOthers (not (hasKey $own $key)) (not (include "nats.isInstalled" (list $root $reference.kind $reference.name))) -}}
    {{- $isPossible = false -}}
  {{- end -}}
{{- end -}}
{{- if $isPossible -}}
{{- range $key, $object := $own -}}
{{- if hasKey $used $key }}
{{- $copy := deepCopy $object }}
{{- $_ := set $copy "metadata" (include "nats.metadata" (list $root (printf "%s-check" $object.metadata.name) "config-check") | fromYaml).metadata }}
{{- $_ := set $copy.metadata "annotations" (include "nats.beforeUpgrade" "-1" | fromYaml) }}
---
{{ toYaml $copy }}
{{- end -}}
{{- end }}
---
{{ toYaml $pod }}
{{- end -}}
{{- end -}}

{{- /* Empty unless this is an upgrade, and the object exists. Input: the root, its kind, its name. */ -}}
{{- define "nats.isInstalled" -}}
{{- $root := index . 0 -}}
{{- if $root.Release.IsUpgrade -}}
{{- if include "nats.lookup" (list $root "v1" (index . 1) (index . 2)) | fromJson -}}
yes
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* A failed check stays, for its log. Input: the weight. */ -}}
{{- define "nats.beforeUpgrade" -}}
helm.sh/hook: pre-upgrade
helm.sh/hook-weight: {{ . | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}

{{- /* The pod of a server without what would keep it from being scheduled or from ending, and without the servers' volumes and clients. */ -}}
{{- define "nats.configCheckPod" -}}
{{- $server := (include "nats.object" (dict "template" "nats.statefulSet" "input" . "values" .Values.statefulSet "path" "statefulSet") | fromYaml).spec.template -}}
{{- $container := dict -}}
{{- range $server.spec.containers -}}
  {{- if eq .name $.nats.container.name -}}
    {{- $container = omit . "ports" "startupProbe" "readinessProbe" "livenessProbe" "lifecycle" -}}
  {{- end -}}
{{- end -}}
{{- $env := list -}}
{{- range $container.env -}}
  {{- $env = append $env (eq .name "POD_NAME" | ternary (dict "name" .name "value" (printf "%s-0" $.Values.statefulSet.name)) .) -}}
{{- end -}}
{{- $_ := set $container "env" (append $env (dict "name" "NATS_SERVER_TEST_WARNINGS" "value" "ignore")) -}}
{{- $_ := set $container "args" (append ($container.args | default list) "-t") -}}
{{- $_ := set $container "resources" (dict "requests" (dict "cpu" "10m" "memory" "128Mi") "limits" (dig "resources" "limits" dict $container)) -}}
{{- $_ := set $container "terminationMessagePolicy" "FallbackToLogsOnError" -}}
{{- $spec := omit $server.spec "topologySpreadConstraints" "shareProcessNamespace" "terminationGracePeriodSeconds" "hostNetwork" "readinessGates" -}}
{{- $_ := set $spec "containers" (list $container) -}}
{{- $_ := set $spec "restartPolicy" "Never" -}}
{{- $_ := set $spec "activeDeadlineSeconds" 240 -}}
{{- with $spec.affinity -}}
  {{- $_ := set $spec "affinity" (pick . "nodeAffinity") -}}
{{- end -}}
{{- if and .Values.serviceAccount.enabled (not (include "nats.isInstalled" (list . "ServiceAccount" .Values.serviceAccount.name))) -}}
  {{- $_ := unset $spec "serviceAccountName" -}}
{{- end -}}
{{- /* The running servers hold the claims, so those become empty directories. */ -}}
{{- $volumes := dict -}}
{{- range prepend ($spec.initContainers | default list) $container -}}
  {{- range .volumeMounts -}}
    {{- $_ := set $volumes .name (dict "name" .name "emptyDir" dict) -}}
  {{- end -}}
{{- end -}}
{{- range $spec.volumes -}}
  {{- $_ := set $volumes .name (hasKey . "persistentVolumeClaim" | ternary (dict "name" .name "emptyDir" dict) .) -}}
{{- end -}}
{{- $_ := set $spec "volumes" list -}}
{{- range $name, $volume := $volumes -}}
  {{- $_ := set $spec "volumes" (append $spec.volumes $volume) -}}
{{- end -}}
{{- $metadata := (include "nats.metadata" (list . (printf "%s-config-check" .Values.statefulSet.name) "config-check") | fromYaml).metadata -}}
{{- /* Injectors of secrets keep their annotations, but a sidecar would never end. */ -}}
{{- $annotations := omit ($server.metadata.annotations | default dict) "prometheus.io/scrape" "checksum/config" -}}
{{- $sidecars := dict "sidecar.istio.io/inject" "false" "linkerd.io/inject" "disabled" "vault.hashicorp.com/agent-pre-populate-only" "true" -}}
{{- $_ := set $metadata "annotations" (merge (include "nats.beforeUpgrade" "0" | fromYaml) $sidecars $annotations) -}}
{{- toYaml (dict "apiVersion" "v1" "kind" "Pod" "metadata" $metadata "spec" $spec) -}}
{{- end -}}

{{- /*
Points the references to the release's own ConfigMaps and Secrets at their copies.

Input: a map with
  node  a part of a pod
  own   the objects of the release, by Kind/name
  used  gets the kind and name of each reference, by Kind/name
*/ -}}
{{- define "nats.useCopies" -}}
{{- $kinds := dict "secret" "Secret" "secretRef" "Secret" "secretKeyRef" "Secret" "configMap" "ConfigMap" "configMapRef" "ConfigMap" "configMapKeyRef" "ConfigMap" -}}
{{- if or (kindIs "map" .node) (kindIs "slice" .node) -}}
{{- range $field, $value := .node -}}
  {{- $kind := get $kinds (toString $field) -}}
  {{- if and $kind (kindIs "map" $value) -}}
    {{- $nameField := hasKey $value "secretName" | ternary "secretName" "name" -}}
    {{- $name := get $value $nameField -}}
    {{- $key := printf "%s/%s" $kind $name -}}
    {{- $_ := set $.used $key (dict "kind" $kind "name" $name) -}}
    {{- if hasKey $.own $key -}}
      {{- $_ := set $value $nameField (printf "%s-check" $name) -}}
    {{- end -}}
  {{- else -}}
    {{- include "nats.useCopies" (dict "node" $value "own" $.own "used" $.used) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
