{{- include "nats.prepare" . }}
{{- range include "nats.claimsToRestore" . | fromYamlArray }}
{{- if not (include "nats.lookup" (list $ "v1" "PersistentVolumeClaim" .metadata.name) | fromJson) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /*
The claims of all pods, each from its snapshot. None once the StatefulSet has been made for these snapshots: a claim that is replaced later, or
that a further pod gets, has to be empty. Helm leaves them alone when they are no longer rendered.
*/ -}}
{{- define "nats.claimsToRestore" -}}
{{- with $backup := .Values.restoreFrom }}
{{- $installed := include "nats.lookup" (list $ "apps/v1" "StatefulSet" $.Values.statefulSet.name) | fromJson }}
{{- if ne $backup (include "nats.restoredFrom" (dig "spec" "volumeClaimTemplates" list $installed)) }}
{{- range $template := include "nats.claims" $ | fromYamlArray }}
{{- range $ordinal := until (include "nats.replicas" $ | int) }}
{{- $name := printf "%s-%s-%d" $template.metadata.name $.Values.statefulSet.name $ordinal }}
{{- $claim := deepCopy $template }}
{{- $_ := merge (set $claim.metadata "name" $name) (include "nats.metadata" (list $ $name "nats") | fromYaml).metadata }}
{{- $_ := merge $claim.metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false")) }}
{{- $_ := set $claim.spec "dataSource" (dict "apiGroup" "snapshot.storage.k8s.io" "kind" "VolumeSnapshot" "name" (printf "%s-%s" $backup $name)) }}
- {{ toJson $claim }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* The backup that a StatefulSet was made for, if any. Input: its claim templates. */ -}}
{{- define "nats.restoredFrom" -}}
{{- dig "metadata" "annotations" "nats-broker/restored-from" "" (first . | default dict) -}}
{{- end -}}

{{- /*
Tells the server that its store was restored, or it would take the older snapshots of the others for rolled back: once for each backup, which
restored-from records. The container stays as long as the StatefulSet, so that a claim that is added later gets that file while it is empty.
nats-server needs no such step. Input: the root, the backup.
*/ -}}
{{- define "nats.restoreContainer" -}}
{{- $root := first . -}}
name: restore
{{ pick $root.nats.container "image" "imagePullPolicy" "resources" "securityContext" "volumeMounts" | toYaml }}
command:
  - sh
  - -ec
  - |
    [ "$(cat "$1/restored-from" 2>/dev/null)" != "$2" ] || exit 0
    version=$(nats-server --version)
    case $version in
      *natsbroker*) : >"$1/restore-pending" ;;
    esac
    sync -f "$1"
    echo "$2" >"$1/restored-from"
    sync -f "$1"
  - restore
  - {{ $root.Values.config.jetstream.fileStore.dir | quote }}
  - {{ last . | quote }}
{{- end -}}
