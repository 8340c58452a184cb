# Removes fastdp from nodes with the usual directories, such as those of k3s, RKE2 and k0s. See docs/install/kubernetes.md.
# remove.yaml is a copy of deploy/remove.yaml, because Kustomize loads no file from outside this directory.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [remove.yaml]
