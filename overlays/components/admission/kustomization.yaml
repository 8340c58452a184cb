# Limits what an agent's token can write. It needs Kubernetes 1.30.
# Kustomize reads no file outside this directory, so admission.yaml is a copy of that in deploy/.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [admission.yaml]
