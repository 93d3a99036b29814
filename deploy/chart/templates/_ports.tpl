{{/*
A client-side upgrade merges a Service's ports by number, so it cannot add TCP 5000 beside UDP 5000,
and does not report that. This refuses the upgrade until the running Service has both.
*/}}
{{- define "felix.checkPorts" -}}
{{- $commands := list }}
{{- range $name := .services }}
{{- $running := (lookup "v1" "Service" $.root.Release.Namespace $name).spec }}
{{- if $running }}
{{- $present := list }}
{{- range $running.ports }}
{{- $present = append $present (printf "%v/%s" .port .protocol) }}
{{- end }}
{{- $patch := list }}
{{- range $.ports }}
{{- if and .protocol (not (has (printf "%v/%s" .port .protocol) $present)) }}
{{- $patch = append $patch (dict "op" "add" "path" "/spec/ports/-" "value" .) }}
{{- end }}
{{- end }}
{{- if $patch }}
{{- $target := printf "-n %s service %s" $.root.Release.Namespace $name }}
{{- $command := printf "kubectl patch %s --type json -p '%s'" $target (toJson $patch) }}
{{- $commands = append $commands $command }}
{{- end }}
{{- end }}
{{- end }}
{{- if $commands }}
{{- $advice := "Helm cannot add these ports to the Services. Run this, then upgrade again:" }}
{{- fail (printf "%s\n\n%s\n" $advice (join "\n" $commands)) }}
{{- end }}
{{- end }}
