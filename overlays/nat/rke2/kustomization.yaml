apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../rke2]
components: [../../components/preset-range, ../../components/auto-range, ../../components/nat]
