{{- /* deploy/admission.yaml under a name of its own, so that it can exist beside another release's and one applied by hand. */ -}}
{{- $settings := fromYaml (include "fastdp.settings" .) }}
{{- $isServed := .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
{{- if and (or $isServed $settings.admissionPolicy) (not $settings.skipAdmissionPolicy) (not $settings.remove) }}
{{- $name := printf "fastdp-%s-chart" $settings.mode }}
{{- range $document := splitList "\n---\n" (.Files.Get "files/admission.yaml") }}
{{- $object := fromYaml $document }}
{{- $_ := set $object.metadata "name" $name }}
{{- if $object.spec.policyName }}{{ $_ := set $object.spec "policyName" $name }}{{ end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
