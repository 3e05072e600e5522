# The ensemble's name. The default is RELEASE-zk. Clients connect to NAME-client.
name: ""

# The spec of an ensemble file, as "kubectl zk export" prints it.
spec: {}

# Labels for the objects and pods of both the chart and the ensemble. A change restarts the servers.
commonLabels: {}

# Whether the Job may create an empty ensemble. With true, it does unless spec.backup.to has
# backups of this ensemble or cannot be read, and with "always" in any case. Set this to false after the
# installation, so that clients never find an empty ensemble in place of a lost one.
bootstrap: true

# Each of these allows a change that is otherwise refused. Set it for one release only.
# A list allows only its objects, as in "deleteUsers: [app]" or "weakenSecurity: [allowFrom/shop]".
deleteUsers: false
replaceDisks: false
weakenSecurity: false

# Lifts the thresholds that "apply --force" lifts, as in "force: [memory=512Mi]". A refusal prints the
# list. It must name every setting that the release changes, so it covers no other change if it stays.
force: []

rbac:
  # Whether the Role covers PodMonitors and PrometheusRules, which spec.monitoring needs.
  # Set this to false if you may not grant that, as with the built-in role "admin".
  monitoring: true

# The plugin's image, which scheduled backups also use. spec.image is ZooKeeper's.
image:
  # The published chart names the published image.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of Secrets for the Jobs, beside spec.imagePullSecrets and global.imagePullSecrets.
  pullSecrets: []
  # Whether global.imageRegistry replaces the registry of every image, and the servers and backups
  # get global.imagePullSecrets. Turning this on restarts the servers. The registry needs spec.image.
  useGlobal: false

# The settings of every Job that runs "apply". The Jobs also inherit the labels, pod labels, CPU limit
# and tolerations of spec.
job:
  # When the CronJob renews certificates and repeats "apply".
  schedule: "17 4 * * *"
  # The value of "apply --timeout". It also limits how long each try of the hook waits for the Job.
  # The default is 30m, and 37 seconds more for each server and each GiB of memory beyond the first.
  timeout: ""
  # 0 stands for four times the default timeout.
  activeDeadlineSeconds: 0
  backoffLimit: 1
  # "none" lets the cluster assign the user, as OpenShift does.
  runAsUser: 1000
  resources:
    requests: {cpu: 100m, memory: 64Mi}
    limits: {memory: 512Mi}
  # A sidecar would keep the Job from finishing.
  podLabels:
    sidecar.istio.io/inject: "false"
  podAnnotations:
    linkerd.io/inject: disabled
  nodeSelector: {}
  tolerations: []
