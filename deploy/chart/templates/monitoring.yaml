{{- /* deploy/monitoring as objects for the Prometheus operator and Grafana's sidecar. */ -}}
{{- $settings := fromYaml (include "fastdp.settings" .) }}
{{- if and $settings.monitoring (not $settings.remove) }}
{{- $secondary := eq $settings.mode "secondary" }}
{{- $name := ternary "fastdp-secondary" "weave-net" $secondary }}
{{- $labels := merge (dict "name" $name) .Values.monitoringLabels }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: kube-system
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      name: {{ $name }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: kube-system
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  {{- .Files.Get "files/monitoring/alerts.yaml" | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ ternary "fastdp-secondary-dashboard" "fastdp-dashboard" $secondary }}
  namespace: kube-system
  labels:
    grafana_dashboard: "1"
data:
  fastdp.json: {{ .Files.Get "files/monitoring/dashboard.json" | toJson }}
{{- end }}
