# The configuration trusted-lan of docs/start/configurations.md. Each subdirectory combines it with a preset.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../deploy]
components: [../components/admission, ../components/trusted-lan]
