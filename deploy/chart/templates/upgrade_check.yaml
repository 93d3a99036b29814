{{- /* A rollout replaces its first pod without looking at the others, since they start in parallel. */}}
{{- /* Argo CD renders an installation, and would run this hook before the first pod exists. */}}
{{- if and .Release.IsUpgrade (ne (toString .Values.checkBeforeUpgrade) "false") }}
{{- $kinds := dict "controlplane" (list 8081) "broker" (list 8080) }}
{{- $image := .Values.broker.image }}
{{- if (.Values.server).enabled }}
{{- $kinds = dict "server" (list 8080 8081) }}
{{- $image = .Values.server.image }}
{{- end }}
{{- $probes := list }}
{{- range $kind, $ports := $kinds }}
{{- $name := printf "%s-%s" $.Release.Name $kind }}
{{- $wanted := (index $.Values $kind).replicas }}
{{- /* Pods that this upgrade adds do not exist yet, and those that it removes may be gone. */}}
{{- $running := (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name).spec }}
{{- range $at := until (int (min $wanted (($running).replicas | default $wanted))) }}
{{- range $ports }}
{{- $probes = append $probes (printf "%s-%d.%s:%d" $name $at $name .) }}
{{- end }}
{{- end }}
{{- end }}
{{- $check := `
  Deno.env.set("NO_PROXY", "*");
  const [seconds, ...probes] = Deno.args;
  const isReady = (probe) =>
    fetch("http://" + probe + "/ready", { signal: AbortSignal.timeout(5000) })
      .then((answer) => answer.ok, () => false);
  for (const end = Date.now() + seconds * 1000;;) {
    const answers = await Promise.all(probes.map(isReady));
    const missing = probes.filter((_, at) => !answers[at]);
    if (missing.length === 0) Deno.exit(0);
    if (Date.now() >= end) {
      console.error("Not ready: " + missing.join(", ") + ". Replacing another pod could stop the " +
        "cluster. Repair these first, or upgrade with --set checkBeforeUpgrade=false.");
      Deno.exit(1);
    }
    await new Promise((resolve) => setTimeout(resolve, 2000));
  }` }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-upgrade-check
  labels: {{- include "felix.labels" (dict "root" . "kind" "upgrade-check") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata: {{- include "felix.podMetadata" (dict "root" . "kind" "upgrade-check") | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "felix.pod" (dict "root" . "kind" "upgrade-check") | nindent 6 }}
      containers:
        - name: check
          image: {{ $image }}
          command: {{ toJson (list "deno" "eval" $check) }}
          args: {{ toJson (prepend $probes "120") }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 100m, memory: 64Mi }
          volumeMounts:
            - { name: scratch, mountPath: /tmp }
      volumes:
        - { name: scratch, emptyDir: {} }
{{- end }}
