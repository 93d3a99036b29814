{{- if not (.Values.server).enabled }}
{{- $name := printf "%s-broker" .Release.Name }}
{{- $planes := printf "%s-controlplane" .Release.Name }}
{{- $urls := list }}
{{- range $at := until (int .Values.controlplane.replicas) }}
{{- $urls = append $urls (printf "https://%s-%d.%s:8443" $planes $at $planes) }}
{{- end }}
{{- $env := dict
  "FELIX_CONTROLPLANE_URL" (join "," $urls)
  "FELIX_CONTROLPLANE_CA" "/etc/felix/ca.crt"
  "FELIX_NODE_TOKEN_FILE" "/var/lib/felix/node.token"
  "FELIX_NODE_REFRESH_TOKEN_FILE" "/var/lib/felix/node.token.refresh"
  "FELIX_DURABLE_FSYNC_MODE" "shared"
  "FELIX_READINESS_CATCH_UP_MS" "1800000"
  "FELIX_TLS_CERT" "/etc/felix/tls.crt"
  "FELIX_TLS_KEY" "/etc/felix/tls.key"
  "FELIX_INTERNAL_TLS_CERT" "/etc/felix/tls.crt"
  "FELIX_INTERNAL_TLS_KEY" "/etc/felix/tls.key"
  "FELIX_INTERNAL_TLS_CA" "/etc/felix/ca.crt" }}
{{- $probes := dict "name" "probes" "port" 8080 }}
{{- $ports := list
  (dict "name" "clients" "port" 5000 "protocol" "UDP")
  (dict "name" "clients-tcp" "port" 5000 "protocol" "TCP")
  (dict "name" "brokers" "port" 5001 "protocol" "UDP")
  (dict "name" "brokers-tcp" "port" 5001 "protocol" "TCP")
  $probes }}
{{- if .Values.broker.kafka }}
{{- $_ := set $env "FELIX_KAFKA_LISTEN" "0.0.0.0:9092" }}
{{- $ports = append $ports (dict "name" "kafka" "port" 9092) }}
{{- end }}
{{- $server := dict "root" . "kind" "broker" "env" $env "ports" $ports }}
{{- $servicePorts := without $ports $probes }}
{{- $services := list }}
{{- range $at := until (int .Values.broker.replicas) }}
{{- $services = append $services (printf "%s-%d" $name $at) }}
{{- end }}
{{- $own := dict "services" $services "servicePorts" $servicePorts }}
{{- include "felix.checkPorts" (merge $own $server) }}
{{ include "felix.surroundings" $server }}
{{- range $at := until (int .Values.broker.replicas) }}
---
# A stable address that outlives the pod; peers and clients know the broker by it.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $at }}
  labels: {{- include "felix.labels" $server | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $at }} }
  ports: {{- $servicePorts | toYaml | nindent 4 }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "felix.labels" $server | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.broker.replicas }}
  podManagementPolicy: Parallel
  {{- include "felix.resumeRollout" $server | nindent 2 }}
  selector:
    matchLabels: {{- include "felix.labels" $server | nindent 6 }}
  template:
    metadata: {{- include "felix.podMetadata" $server | nindent 6 }}
    spec:
      {{- include "felix.pod" $server | nindent 6 }}
      initContainers:
        # A broker renews its own token and stores the newest. A changed token in the Secret
        # replaces it.
        - name: token
          {{- include "felix.container" $server | nindent 10 }}
            - { name: tokens, mountPath: /etc/felix-tokens, readOnly: true }
          command:
            - sh
            - -ec
            - |
              given=/etc/felix-tokens/$HOSTNAME.token
              cmp -s "$given" given.token && exit
              cp "$given" node.token
              cp "$given.refresh" node.token.refresh
              cp "$given" given.token
      containers:
        - name: broker
          {{- include "felix.serving" $server | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              address=$(getent ahostsv4 "$HOSTNAME.{{ .Release.Namespace }}.svc" | sed 's/ .*//; q')
              export FELIX_NODE_ID="$HOSTNAME" FELIX_NODE_ADVERTISE_ADDR="$address:5001"
              exec felix broker
      volumes:
        - { name: scratch, emptyDir: {} }
        - name: secret
          secret:
            secretName: {{ .Values.secret }}
            items:
              - { key: tls.crt, path: tls.crt }
              - { key: tls.key, path: tls.key }
              - { key: ca.crt, path: ca.crt }
        - name: tokens
          secret: { secretName: {{ .Values.tokens }} }
  volumeClaimTemplates: {{- include "felix.claims" $server | nindent 4 }}
{{- end }}
