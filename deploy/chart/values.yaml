# All values are optional: without any, the chart equals deploy/fastdp.yaml with deploy/admission.yaml.
# Its objects are in kube-system, whatever the release's namespace.

# primary makes fastdp the cluster's pod network. secondary runs it beside another one, as deploy/secondary.yaml does,
# and adds a NetworkAttachmentDefinition for Multus in the namespace default.
mode: primary

# encrypted, trusted-lan or nat, which docs/start/configurations.md explains. Each mounts the Secret fastdp-password, or that of
# passwordSecret. env and args override its settings.
configuration: ""

# The Kubernetes distribution: k3s, rke2, k0s, talos or microk8s. It sets the pod range of a new cluster, and the defaults
# of cni and loadKernelModules, as presets.yaml shows.
preset: ""

# The directories on the nodes in which the container runtime looks for CNI plugins and for their configuration.
cni:
  # By default /opt/cni/bin, or /home/kubernetes/bin if that is read-only.
  binDir: ""
  # By default /etc/cni/net.d.
  confDir: ""

# The directory on the nodes for the agent's state. By default /var/lib/weave, or /var/lib/fastdp-secondary.
# The chart does not move existing state.
stateDir: ""

# false takes the capability SYS_MODULE and the mount of /lib/modules from the init container. By default true.
loadKernelModules: null

# true replaces the agents with the DaemonSet of deploy/remove.yaml or deploy/secondary-remove.yaml, which removes fastdp from the nodes.
remove: false

# Overrides the image of deploy/fastdp.yaml.
image: ""

# The Secrets in kube-system with which the nodes log in to that image's registry, as names or as [{name: NAME}].
imagePullSecrets: []

# Environment of both containers, such as IPALLOC_RANGE: 10.32.0.0/12, DIRECT_ROUTING: "1", WEAVE_MTU: "1400" or HAIRPIN_MODE: "false".
env: {}

# Name of a Secret in kube-system whose key `password` encrypts the traffic between nodes.
# With it, env.NAT_TRAVERSAL: "1" connects nodes behind NAT through WireGuard, on UDP port 6785.
passwordSecret: ""

# true mounts that Secret, so that the password can change without a restart. On a running cluster, first read
# docs/operate/password.md.
mountPassword: false

# The names of nodes that must run no agent, such as a lost host (docs/operate/password.md). If it is null, an upgrade keeps the
# exclusions of the installed DaemonSet. An empty list removes them.
excludeNodes: null

# The chart includes deploy/admission.yaml, which limits what an agent's token can write, if the API server has that resource.
# true also includes it without asking the server, as `helm template` needs.
admissionPolicy: false

# true leaves that policy out.
skipAdmissionPolicy: false

# Further flags of `fastdp launch`. They take precedence over the environment.
args: []

# Overrides the resources of the container weave.
resources: {}

# For container runtimes that identify a pod's network namespace by PID, such as cri-dockerd.
hostPID: false

# A PodMonitor and alert rules for the Prometheus operator, and the dashboard for Grafana's sidecar, which takes ConfigMaps labelled grafana_dashboard.
monitoring: false

# Labels of the PodMonitor and the alert rules, for the selectors of the operator, such as release: prometheus.
monitoringLabels: {}
