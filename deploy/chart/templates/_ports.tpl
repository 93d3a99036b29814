{{/*
A client-side upgrade merges lists of ports by number, and so confuses TCP 5000 with UDP 5000. It
adds only one of such a pair, without an error. It leaves a list alone that is already right, so
this refuses such an upgrade and prints the commands that set the lists. When a long list changes,
an upgrade may also fail with "Duplicate value", and `printPortCommands` asks for the same commands.
A server-side upgrade needs none of them.

Takes the dict of a server, with the names of its pods' own `services` and their `servicePorts`.
*/}}
{{- define "felix.checkPorts" -}}
{{- $release := .root.Release }}
{{- $name := printf "%s-%s" $release.Name .kind }}
{{- $patches := dict }}
{{- $lacksPort := false }}
{{- $isServerSide := false }}

{{- range $service := prepend .services $name }}
{{- with lookup "v1" "Service" $release.Namespace $service }}
{{- range .metadata.managedFields }}
{{- if and (eq .manager "helm") (eq .operation "Apply") }}{{ $isServerSide = true }}{{ end }}
{{- end }}
{{- $isHeadless := eq $service $name }}
{{- $wanted := ternary $.ports $.servicePorts $isHeadless }}
{{- $change := dict "installed" .spec.ports "wanted" $wanted "key" "port" "path" "/spec/ports" }}
{{- $change = include "felix.portChange" $change | fromJson }}
{{- if and $change.addsPair (not $isHeadless) }}{{ $lacksPort = true }}{{ end }}
{{- with $change.patch }}{{ $_ := set $patches (print "service/" $service) (list .) }}{{ end }}
{{- end }}
{{- end }}

{{- $set := (lookup "apps/v1" "StatefulSet" $release.Namespace $name).spec }}
{{- range $at, $container := ((($set).template).spec).containers }}
{{- if eq .name $.kind }}
{{- $path := printf "/spec/template/spec/containers/%d/ports" $at }}
{{- $change := dict "installed" .ports "wanted" $.ports "key" "containerPort" "path" $path }}
{{- with (include "felix.portChange" $change | fromJson).patch }}
{{- $patch := list . }}
{{- /* Otherwise the pods would restart twice, and the first time without the upgrade check. */}}
{{- $strategy := $set.updateStrategy | default dict }}
{{- if and (ne $strategy.type "OnDelete") (not ($strategy.rollingUpdate).partition) }}
{{- $pause := dict "partition" (include "felix.pausePartition" $ | int) }}
{{- $path := "/spec/updateStrategy/rollingUpdate" }}
{{- $patch = append $patch (dict "op" "add" "path" $path "value" $pause) }}
{{- end }}
{{- $_ := set $patches (print "statefulset/" $name) $patch }}
{{- end }}
{{- end }}
{{- end }}

{{- $isAsked := .root.Values.printPortCommands }}
{{- if and $patches (not $isServerSide) (or $lacksPort $isAsked) }}
{{- $lines := list "Helm cannot change these ports. Run this, then repeat the upgrade:" "" }}
{{- range $target, $patch := $patches }}
{{- $command := printf "kubectl patch -n %s %s --field-manager helm" $release.Namespace $target }}
{{- $lines = append $lines (printf "%s --type json -p '%s'" $command (toJson $patch)) }}
{{- end }}
{{- fail (printf "%s\n" (join "\n" $lines)) }}
{{- else if $isAsked }}
{{- /* A release that stored this value would pass it on to later upgrades. */}}
{{- fail "The ports need no commands. Repeat the upgrade without printPortCommands." }}
{{- end }}
{{- end }}

{{/* Compares the `installed` ports at `path`, whose numbers are under `key`, with those `wanted`.
     Returns JSON: the `patch` if they differ, and `addsPair` if that adds to a pair of TCP and UDP.
     The patch keeps what others have added, and removes only the ports of retired workers. */}}
{{- define "felix.portChange" -}}
{{- $change := dict }}
{{- $ports := list }}
{{- $others := .installed | default list }}
{{- range $wanted := .wanted }}
{{- $protocol := .protocol | default "TCP" }}
{{- $found := dict }}
{{- range $others }}
{{- if and (eq (int (get . $.key)) (int $wanted.port)) (eq .protocol $protocol) }}
{{- $found = . }}
{{- end }}
{{- end }}
{{- if and .protocol (not $found) }}{{ $_ := set $change "addsPair" true }}{{ end }}
{{- $others = without $others $found }}
{{- $new := dict "name" .name $.key .port "protocol" $protocol }}
{{- $ports = append $ports ($found | default $new) }}
{{- end }}
{{- range $others }}
{{- if not (regexMatch "^(clients|brokers|kafka|probes)(-tcp)?-[0-9]+$" (toString .name)) }}
{{- $ports = append $ports . }}
{{- end }}
{{- end }}
{{- if ne (toJson $ports) (toJson .installed) }}
{{- $_ := set $change "patch" (dict "op" "add" "path" .path "value" $ports) }}
{{- end }}
{{- toJson $change }}
{{- end }}

{{/* The partition with which the printed commands pause a rollout. */}}
{{- define "felix.pausePartition" }}999999{{ end }}

{{/* Resumes a rollout that those commands have paused, and leaves any other strategy alone. */}}
{{- define "felix.resumeRollout" -}}
{{- $name := printf "%s-%s" .root.Release.Name .kind }}
{{- $set := (lookup "apps/v1" "StatefulSet" .root.Release.Namespace $name).spec }}
{{- $partition := ((($set).updateStrategy).rollingUpdate).partition }}
{{- if eq (toString $partition) (include "felix.pausePartition" .) -}}
updateStrategy: { rollingUpdate: { partition: 0 } }
{{- end }}
{{- end }}
