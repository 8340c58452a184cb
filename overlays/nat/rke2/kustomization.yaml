apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../rke2]
components: [../../components/admission, ../../components/nat]
