apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../talos]
components: [../../components/admission, ../../components/trusted-lan]
