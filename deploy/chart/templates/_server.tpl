{{/* Templates shared by all kinds of server. Each takes a dict: `root`, and `kind`, which is the
     name of its part of the values. */}}

{{- define "felix.labels" -}}
app.kubernetes.io/name: felix
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .kind }}
{{- end }}

{{/* A headless Service for stable pod names, and a PodDisruptionBudget. */}}
{{- define "felix.surroundings" -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .root.Release.Name }}-{{ .kind }}
  labels: {{- include "felix.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Servers must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- include "felix.labels" . | nindent 4 }}
  ports: {{- .ports | toYaml | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .root.Release.Name }}-{{ .kind }}
  labels: {{- include "felix.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "felix.labels" . | nindent 6 }}
{{- end }}

{{- define "felix.pod" -}}
terminationGracePeriodSeconds: {{ .graceSeconds | default .root.Values.terminationGracePeriodSeconds }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "felix.labels" . | nindent 8 }}
affinity: {{- include "felix.affinity" . | nindent 2 }}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with index $.root.Values $name }}
{{ $name }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{/* The values' affinity, and a preference for different zones. As a second spread constraint, that
     would switch off the first on nodes without a zone label. */}}
{{- define "felix.affinity" -}}
{{- $affinity := deepCopy (.root.Values.affinity | default dict) }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- $key := "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- $selector := dict "matchLabels" (include "felix.labels" . | fromYaml) }}
{{- $term := dict "topologyKey" "topology.kubernetes.io/zone" "labelSelector" $selector }}
{{- $rules := append (get $apart $key | default list) (dict "weight" 50 "podAffinityTerm" $term) }}
{{- toYaml (set $affinity "podAntiAffinity" (set $apart $key $rules)) }}
{{- end }}

{{- define "felix.podMetadata" -}}
labels: {{- include "felix.labels" . | nindent 2 }}
{{- with .root.Values.podAnnotations }}
annotations:
  {{- range $name, $value := . }}
  {{ $name | quote }}: {{ $value | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Brokers size their budgets by the memory limit. Its default is the request, because a fixed
     default could lie below a request that the values have raised. */}}
{{- define "felix.resources" -}}
{{- $resources := deepCopy ((index .root.Values .kind).resources | default dict) }}
{{- $limit := ($resources.requests).memory }}
{{- if and $limit (ne .kind "controlplane") (ne (toString .root.Values.limitMemory) "false") }}
{{- $resources = merge $resources (dict "limits" (dict "memory" $limit)) }}
{{- end }}
{{- toYaml $resources }}
{{- end }}

{{- define "felix.container" -}}
{{- $values := index .root.Values .kind -}}
image: {{ $values.image }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
volumeMounts:
  - { name: data, mountPath: /var/lib/felix }
  - { name: secret, mountPath: /etc/felix, readOnly: true }
  - { name: scratch, mountPath: /tmp }
{{- end }}

{{- define "felix.serving" -}}
{{- include "felix.container" . }}
resources: {{- include "felix.resources" . | nindent 2 }}
env: {{- include "felix.env" . | trim | nindent 2 }}
  {{- if .needsPodIp }}
  - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
  {{- end }}
ports:
  {{- range .ports }}
  - { name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol | default "TCP" }} }
  {{- end }}
# Recovery after an unclean shutdown may take a while.
startupProbe:
  httpGet: { path: /live, port: probes }
  periodSeconds: 5
  failureThreshold: 120
livenessProbe:
  httpGet: { path: /live, port: probes }
  timeoutSeconds: 5
readinessProbe:
  {{- with .readinessCommand }}
  exec: { command: {{ toJson . }} }
  timeoutSeconds: 5
  {{- else }}
  httpGet: { path: /ready, port: probes }
  {{- end }}
  periodSeconds: 5
{{- end }}

{{/* Extra settings from the values, which override the chart's. Not with `merge`, which
     treats false and 0 as unset. */}}
{{- define "felix.env" -}}
{{- $env := deepCopy .env }}
{{- range $name, $value := (index .root.Values .kind).env }}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set $env $name $value }}{{ end }}
{{- end }}
{{- range $name, $value := $env }}
{{- /* Helm reads numbers as floats, and would print large ones with an exponent. */}}
{{- if kindIs "float64" $value }}{{ $value = toJson $value }}{{ end }}
- { name: {{ $name }}, value: {{ $value | quote }} }
{{- end }}
{{- end }}

{{- define "felix.claims" -}}
- metadata:
    name: data
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .root.Values.storageClass }}
    storageClassName: {{ . }}
    {{- end }}
    resources:
      requests:
        storage: {{ (index .root.Values .kind).storage }}
{{- end }}
