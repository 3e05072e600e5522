# A single server is standalone.
replicas: 3
reconfig: false
fourLetterWords: [srvr, mntr, ruok]
# The passwords of the SASL clients, by user name.
users: {}
# With a password, the servers require SASL of each other.
quorumPassword: ""
# Whether only the release's own pods may reach the quorum ports.
networkPolicy: false
# The value of jute.maxbuffer.
maxBuffer: ""
# An annotation of all objects. Changing it makes a revision without restarting a pod.
note: first
# Whether a command in the pod can freeze the server, which is otherwise process 1.
shareProcessNamespace: false
