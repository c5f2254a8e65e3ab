# The nodes share their documents: the first one is the primary, the others follow it.
replicas: 2

image:
  repository: trunkline
  tag: ""  # default: the version of the chart's application
  pullPolicy: IfNotPresent
imagePullSecrets: []

# An etcd cluster that the nodes share their documents in, as equal nodes: etcd://HOST:PORT,HOST:PORT/PREFIX
store: ""

tls:
  # A new installation encrypts the connections between its nodes, with certificates of its own authority. One that began
  # with plain HTTP stays so. With false, the nodes send documents and tokens over plain HTTP: choose that only if the
  # cluster's network is encrypted, or nobody else can read it.
  ownAuthority: true
  # Your own certificate instead, for any installation. A Secret with tls.crt, tls.key and ca.crt, such as cert-manager
  # writes, for *.NAME-nodes.NAMESPACE.svc; Helm shows the name after an installation.
  secret: ""

# An existing Secret whose key `token` has the admin token of the first node. Without it the first node creates a token, and
# a Secret for it, the only one that it may change, so Argo CD works too. It tries for at least a minute. If that fails, it
# starts anyway, and the log of its container `token` says why replicas cannot. Not used with `store`.
# That Secret also gets the authority's certificate. If your own has no key `authority`, a new replica trusts the authority
# that the first node presents at first contact.
tokenSecret: ""

# More options of `trunkline serve`, such as --threads=2.
options: []

# Environment variables of the nodes, as in the specification of a container: for url_env and header_env in documents,
# and for TRUNKLINE_ETCD_PASSWORD.
env: []
#  - {name: DINGTALK_URL, valueFrom: {secretKeyRef: {name: alerts, key: dingtalk}}}
envFrom: []

# Seconds that a node goes on answering after it was told to stop: as long as the load balancer may need to notice. After a
# start, the next node is stopped no earlier than that.
stopDelay: 30

# Where DNS clients reach the nodes, over UDP and TCP.
service:
  type: LoadBalancer  # or NodePort, ClusterIP
  port: 53
  # Local: nodes see the addresses of clients, by which they choose the answers.
  externalTrafficPolicy: Local
  # The IP addresses of the load balancer, once it has them. New zones get them as their name servers' addresses, and
  # `trunkline doctor` compares the NS records with them.
  publicAddresses: []
  annotations: {}
  # On Amazon EKS, UDP and TCP on one port need the AWS Load Balancer Controller, and:
  #  service.beta.kubernetes.io/aws-load-balancer-type: external
  #  service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
  #  service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
  #  service.beta.kubernetes.io/aws-load-balancer-enable-tcp-udp-listener: "true"

# Not in the image without console and alerts.
console:
  enabled: true

persistence:
  # Most disks of Alibaba Cloud need at least 20Gi, and those of Tencent Cloud 10Gi. An upgrade cannot change it.
  size: 1Gi
  storageClass: ""  # default: that of the cluster

# Lets ping monitors work, with the sysctl net.ipv4.ping_group_range, which the restricted pod policy allows. Turn it off
# if the cluster refuses all sysctls.
allowPing: true

# An import into the line table uses what the node leaves of the memory limit, and is refused if that is too little.
# At the limit, Kubernetes 1.28 and later with cgroup v2 kill the whole container, not only a worker for checks.
resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 1Gi}

nodeSelector: {}
tolerations: []
affinity: {}
podAnnotations: {}
