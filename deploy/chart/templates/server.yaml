{{- if (.Values.server).enabled }}
{{- $name := printf "%s-server" .Release.Name }}
{{- $ports := list
  (dict "name" "clients" "port" 5000 "protocol" "UDP")
  (dict "name" "clients-tcp" "port" 5000 "protocol" "TCP")
  (dict "name" "brokers" "port" 5001 "protocol" "UDP")
  (dict "name" "brokers-tcp" "port" 5001 "protocol" "TCP")
  (dict "name" "api" "port" 8443)
  (dict "name" "raft" "port" 8444)
  (dict "name" "kafka" "port" 9092) }}
{{- $probes := list (dict "name" "probes" "port" 8080) (dict "name" "member-probes" "port" 8081) }}
{{- $readyPorts := list 8080 8081 }}
{{- $workers := int (.Values.server.workers | default 1) }}
{{- range $at := untilStep 1 (int (max $workers (.Values.server.previousWorkers | default 1))) 1 }}
{{- $n := add1 $at }}
{{- $step := mul 10 $at }}
{{- $ports = concat $ports (list
  (dict "name" (printf "clients-%d" $n) "port" (add 5000 $step) "protocol" "UDP")
  (dict "name" (printf "clients-tcp-%d" $n) "port" (add 5000 $step) "protocol" "TCP")
  (dict "name" (printf "brokers-%d" $n) "port" (add 5001 $step) "protocol" "UDP")
  (dict "name" (printf "brokers-tcp-%d" $n) "port" (add 5001 $step) "protocol" "TCP")
  (dict "name" (printf "kafka-%d" $n) "port" (add 9092 $at))) }}
{{- if lt $at $workers }}
{{- $probes = append $probes (dict "name" (printf "probes-%d" $n) "port" (add 8080 $step)) }}
{{- $readyPorts = append $readyPorts (add 8080 $step) }}
{{- end }}
{{- end }}
{{- $services := list }}
{{- range $at := until (int .Values.server.replicas) }}
{{- $services = append $services (printf "%s-node-%d" $.Release.Name (add1 $at)) }}
{{- end }}
{{- /* All processes, so that a rollout waits for the Raft member as well as for the replicas. */}}
{{- $ready := printf `
  const ip = Deno.env.get("POD_IP");
  Deno.env.set("NO_PROXY", ip);
  const host = ip.includes(":") ? "[" + ip + "]" : ip;
  for (const port of %s) {
    if (!(await fetch("http://" + host + ":" + port + "/ready")).ok) Deno.exit(1);
  }` (toJson $readyPorts) }}
{{- $server := dict "root" . "kind" "server" "ports" (concat $ports $probes) "needsPodIp" true
  "env" (dict "FELIX_READINESS_CATCH_UP_MS" "1800000")
  "graceSeconds" .Values.server.terminationGracePeriodSeconds
  "readinessCommand" (list "deno" "eval" $ready) }}
{{- $files := list
  "cluster.json" "ca.pem" "cert.pem" "key.pem" "peer.token" "broker.credentials.json" }}
{{- $own := dict "services" $services "servicePorts" $ports }}
{{- include "felix.checkPorts" (merge $own $server) }}
{{ include "felix.surroundings" $server }}
{{- range $at := until (int .Values.server.replicas) }}
---
# A host of `felix cluster init`. Brokers know each other by IP address, and this one outlives the
# pod. Its name is not the pod's, which inside the pod would resolve to the pod's own address.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-node-{{ add1 $at }}
  labels: {{- include "felix.labels" $server | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $at }} }
  ports: {{- $ports | toYaml | nindent 4 }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "felix.labels" $server | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.server.replicas }}
  # The first start needs every server. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  {{- include "felix.resumeRollout" $server | nindent 2 }}
  selector:
    matchLabels: {{- include "felix.labels" $server | nindent 6 }}
  template:
    metadata: {{- include "felix.podMetadata" $server | nindent 6 }}
    spec:
      {{- include "felix.pod" $server | nindent 6 }}
      containers:
        - name: server
          {{- include "felix.serving" $server | nindent 10 }}
          # Links follow updates of the Secret. founding.json is copied, and only to a new volume,
          # because the server has to delete it after the first start.
          command:
            - sh
            - -ec
            - |
              given=/etc/felix/node-$((${HOSTNAME##*-} + 1))
              cd /var/lib/felix
              for file in {{ join " " $files }}; do
                ln -sf "$given/$file" .
              done
              if [ ! -d data ] && [ -f "$given/founding.json" ]; then
                cp -f "$given/founding.json" .
              fi
              exec felix server . --bind "$POD_IP" --workers {{ $workers }}
      volumes:
        - { name: scratch, emptyDir: {} }
        - name: secret
          projected:
            # 0440
            defaultMode: 288
            sources:
              {{- range $at := until (int .Values.server.replicas) }}
              - secret:
                  name: {{ $.Release.Name }}-node-{{ add1 $at }}
                  # Directories from `felix cluster add` have no founding.json.
                  optional: true
                  items:
                    {{- range append $files "founding.json" }}
                    - { key: {{ . }}, path: node-{{ add1 $at }}/{{ . }} }
                    {{- end }}
              {{- end }}
  volumeClaimTemplates: {{- include "felix.claims" $server | nindent 4 }}
{{- end }}
