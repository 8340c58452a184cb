# What the value `preset` stands for. The overlays in overlays/ render the same objects.
#
# range is the distribution's default pod range, which a new cluster takes. Its kube-proxy masquerades Service traffic from all
# other addresses, which would hide the sender from network policies. A secondary network does not use it.
#
# secondary has the settings that differ with `mode: secondary`, for which there are no overlays.
k3s:
  range: 10.42.0.0/16
  # k3s has directories of its own while it runs its flannel. Set cni.binDir and cni.confDir if it does not.
  secondary:
    binDir: /var/lib/rancher/k3s/data/cni
    confDir: /var/lib/rancher/k3s/agent/etc/cni/net.d
rke2:
  range: 10.42.0.0/16
k0s:
  range: 10.244.0.0/16
talos:
  range: 10.244.0.0/16
  # Naming the directory removes the mount of /home, which Talos lacks and cannot create on its read-only root.
  binDir: /opt/cni/bin
  loadKernelModules: false
microk8s:
  range: 10.1.0.0/16
  # /opt/cni/bin and /etc/cni/net.d are absolute links to these directories, and do not resolve inside a pod.
  binDir: /var/snap/microk8s/current/opt/cni/bin
  confDir: /var/snap/microk8s/current/args/cni-network
