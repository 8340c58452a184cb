apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../k3s]
components: [../../components/preset-range, ../../components/auto-range, ../../components/trusted-lan]
