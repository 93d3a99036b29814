{{- if not (.Values.server).enabled }}
{{- $name := printf "%s-controlplane" .Release.Name }}
{{- $peers := list }}
{{- range $at := until (int .Values.controlplane.replicas) }}
{{- $peers = append $peers (printf "%d=%s-%d.%s:8444" (add1 $at) $name $at $name) }}
{{- end }}
{{- $env := dict
  "FELIX_RAFT_PEERS" (join "," $peers)
  "FELIX_RAFT_CLUSTER_ID" .Release.Name
  "FELIX_RAFT_INITIAL_CLUSTER_STATE" (ternary "new" "existing" .Values.found)
  "FELIX_RAFT_PEER_TOKEN_FILE" "/etc/felix/peer.token"
  "FELIX_RAFT_TLS_CERT" "/etc/felix/tls.crt"
  "FELIX_RAFT_TLS_KEY" "/etc/felix/tls.key"
  "FELIX_RAFT_TLS_CA" "/etc/felix/ca.crt"
  "FELIX_CONTROLPLANE_TLS_CERT" "/etc/felix/tls.crt"
  "FELIX_CONTROLPLANE_TLS_KEY" "/etc/felix/tls.key"
  "FELIX_BOOTSTRAP_ENABLED" .Values.found
  "FELIX_BOOTSTRAP_TOKEN_FILE" "/etc/felix/bootstrap.token" }}
{{- $ports := list
  (dict "name" "api" "port" 8443)
  (dict "name" "raft" "port" 8444)
  (dict "name" "probes" "port" 8081) }}
{{- $server := dict "root" . "kind" "controlplane" "env" $env "ports" $ports }}
{{ include "felix.surroundings" $server }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "felix.labels" $server | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.controlplane.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "felix.labels" $server | nindent 6 }}
  template:
    metadata: {{- include "felix.podMetadata" $server | nindent 6 }}
    spec:
      {{- include "felix.pod" $server | nindent 6 }}
      containers:
        - name: controlplane
          {{- include "felix.serving" $server | nindent 10 }}
          # A member's id is its pod's number, from 1 on.
          command:
            - sh
            - -c
            - FELIX_RAFT_NODE_ID=$((${HOSTNAME##*-} + 1)) exec felix controlplane
      volumes:
        - { name: scratch, emptyDir: {} }
        - name: secret
          secret: { secretName: {{ .Values.secret }} }
  volumeClaimTemplates: {{- include "felix.claims" $server | nindent 4 }}
{{- end }}
