{{/*
The init container that founds a cluster, if an operator has created /data/init. The request is on the volume and is
used up at once, so neither a lost volume, nor an upgrade, nor a tool that applies the chart again can repeat it.
Similarly, /data/restore requests a restore of the volume in place, and holds any further arguments.
*/}}
{{- define "likewise.init" -}}
name: init
command:
  - sh
  - -c
  - |
    if [ -e /data/restore ]; then
      more=$(cat /data/restore)
      likewise restore /data $more --data=/data --yes || echo 'nothing was restored'
      [ -e /data/restoring ] || { rm /data/restore && sync /data; }
    elif [ -e /data/init ]; then
      rm /data/init && sync /data && likewise node "$@" --init || echo 'no cluster was founded'
    fi
  - init
args: {{- include "likewise.nodeSettings" . | nindent 2 }}
env:
  - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
{{- end }}
