apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  terminationGracePeriodSeconds: 0
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: shop
      # The tests' image of the plugin has a shell.
      image: {{ .Values.zookeeper.image.repository }}:{{ .Values.zookeeper.image.tag }}
      command: [sleep, infinity]
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      readinessProbe:
        periodSeconds: 3
        timeoutSeconds: 5
        exec:
          command:
            - bash
            - -c
            - exec 3<>/dev/tcp/{{ .Release.Name }}-zk-client/2181 && echo srvr >&3 && grep -q Mode <&3
