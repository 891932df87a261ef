{{- include "nats.prepare" . }}
{{- $check := include "nats.configCheck" . | fromYaml }}
{{- if not $check.unconfirmed }}
{{- range $check.objects }}
---
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /*
Before an upgrade changes anything, a pod with the new image, variables and volumes tests the new configuration. Nothing of the new release
exists then, so the ConfigMaps and Secrets of the release come along as copies. All else must be installed: a parent chart or an operator may
create it only after the check, which would wait for it in vain.

Output: a map with
  objects      the copies and the pod
  unconfirmed  what the pod needs, and may not find
*/ -}}
{{- define "nats.configCheck" -}}
{{- $values := .Values.configCheck | default dict -}}
{{- if and (dig "enabled" true $values) (include "nats.isOwnImage" .) -}}
{{- $own := dict -}}
{{- $config := include "nats.object" (dict "template" "nats.configMap" "input" . "values" .Values.configMap "path" "configMap") | fromYaml -}}
{{- range prepend (.Values.extraResources | default list) $config -}}
  {{- if and (kindIs "map" .) (has .kind (list "ConfigMap" "Secret")) -}}
    {{- $_ := set $own (printf "%s/%s" .kind .metadata.name) . -}}
  {{- end -}}
{{- end -}}
{{- $pod := include "nats.object" (dict "template" "nats.configCheckPod" "input" . "values" $values "path" "configCheck") | fromYaml -}}
{{- $used := dict -}}
{{- include "nats.useCopies" (dict "node" $pod.spec "own" $own "used" $used) -}}
{{- with $pod.spec.serviceAccountName | default $pod.spec.serviceAccount -}}
  {{- $_ := set $used (printf "ServiceAccount/%s" .) list -}}
{{- end -}}
{{- $objects := list -}}
{{- $unconfirmed := include "nats.newPodSettings" (list . $pod.spec) | fromYamlArray -}}
{{- range $id, $keys := $used -}}
  {{- $object := get $own $id | default dict -}}
  {{- if $object -}}
    {{- $metadata := (include "nats.metadata" (list $ (printf "%s-check" $object.metadata.name) "config-check") | fromYaml).metadata -}}
    {{- $_ := set $metadata "annotations" (include "nats.beforeUpgrade" "-1" | fromYaml) -}}
    {{- $objects = append $objects (set (deepCopy $object) "metadata" $metadata) -}}
  {{- else if $.Release.IsUpgrade -}}
    {{- $object = include "nats.lookup" (list $ "v1" (dir $id) (base $id)) | fromJson -}}
  {{- end -}}
  {{- if $object -}}
    {{- $present := keys ($object.data | default dict) ($object.stringData | default dict) ($object.binaryData | default dict) -}}
    {{- range $keys -}}
      {{- if not (has . $present) -}}
        {{- $unconfirmed = append $unconfirmed (printf "the key %s of %s" . $id) -}}
      {{- end -}}
    {{- end -}}
  {{- else -}}
    {{- $unconfirmed = append $unconfirmed $id -}}
  {{- end -}}
{{- end -}}
{{- toYaml (dict "objects" (append $objects $pod) "unconfirmed" $unconfirmed) -}}
{{- end -}}
{{- end -}}

{{- /*
The classes and CSI volumes of a pod that the installed servers do not have. They name objects that Helm may have no right to look up.
Input: the root, the spec of the pod.
*/ -}}
{{- define "nats.newPodSettings" -}}
{{- $spec := index . 1 -}}
{{- $installed := dig "spec" "template" "spec" dict (include "nats.upgradedStatefulSet" (first .) | fromJson) -}}
{{- range $field := list "priorityClassName" "runtimeClassName" }}
{{- if and (get $spec $field) (ne (get $spec $field) (get $installed $field)) }}
- {{ printf "the %s %s" $field (get $spec $field) | toJson }}
{{- end }}
{{- end }}
{{- range $spec.volumes }}
{{- if and .csi (not (has . ($installed.volumes | default list))) }}
- {{ printf "the volume %s" .name | toJson }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* A failed check stays, for its log. Input: the weight. */ -}}
{{- define "nats.beforeUpgrade" -}}
helm.sh/hook: pre-upgrade
helm.sh/hook-weight: {{ . | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}

{{- /* The pod of a server without what would keep it from being scheduled or from ending, and without the servers' volumes and clients. */ -}}
{{- define "nats.configCheckPod" -}}
{{- $servers := (include "nats.object" (dict "template" "nats.statefulSet" "input" . "values" .Values.statefulSet "path" "statefulSet") | fromYaml).spec -}}
{{- $server := $servers.template -}}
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
{{- /* Workload identity and policies need the labels. Those of the selector would make it a server, and Istio's overrides its annotation. */ -}}
{{- range $name, $value := omit ($server.metadata.labels | default dict) "sidecar.istio.io/inject" -}}
  {{- if not (or (hasKey $metadata.labels $name) (hasKey ($servers.selector.matchLabels | default dict) $name)) -}}
    {{- $_ := set $metadata.labels $name $value -}}
  {{- end -}}
{{- end -}}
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
  used  gets the keys that the pod names in each object, by Kind/name
*/ -}}
{{- define "nats.useCopies" -}}
{{- $kinds := dict "secret" "Secret" "secretRef" "Secret" "secretKeyRef" "Secret" "imagePullSecrets" "Secret" "configMap" "ConfigMap" "configMapRef" "ConfigMap" "configMapKeyRef" "ConfigMap" -}}
{{- if or (kindIs "map" .node) (kindIs "slice" .node) -}}
{{- range $field, $value := .node -}}
  {{- $kind := get $kinds (toString $field) -}}
  {{- if and $kind (or (kindIs "map" $value) (kindIs "slice" $value)) -}}
    {{- range $reference := kindIs "slice" $value | ternary $value (list $value) -}}
      {{- $nameField := hasKey $reference "secretName" | ternary "secretName" "name" -}}
      {{- $name := get $reference $nameField -}}
      {{- $id := printf "%s/%s" $kind $name -}}
      {{- $keys := get $.used $id | default list -}}
      {{- range append ($reference.items | default list) $reference -}}
        {{- $keys = append $keys .key -}}
      {{- end -}}
      {{- $_ := set $.used $id (compact $keys | uniq) -}}
      {{- if hasKey $.own $id -}}
        {{- $_ := set $reference $nameField (printf "%s-check" $name) -}}
      {{- end -}}
    {{- end -}}
  {{- else -}}
    {{- include "nats.useCopies" (dict "node" $value "own" $.own "used" $.used) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
