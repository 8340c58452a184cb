{{- if (fromYaml (include "fastdp.settings" .)).admissionPolicy }}
{{ .Files.Get "files/admission.yaml" }}
{{- end }}
