{{- /* One of the manifests in deploy/ with the values applied, so that no object is defined twice. */ -}}
{{- $settings := fromYaml (include "fastdp.settings" .) }}
{{- $manifest := ternary "files/remove.yaml" "files/fastdp.yaml" $settings.remove }}
{{- if eq $settings.mode "secondary" }}
{{- $manifest = ternary "files/secondary-remove.yaml" "files/secondary.yaml" $settings.remove }}
{{- end }}
{{- range $document := splitList "\n---\n" (.Files.Get $manifest) }}
{{- $object := fromYaml $document }}
{{- if eq $object.kind "DaemonSet" }}
{{- $pod := $object.spec.template.spec }}
{{- include "fastdp.fitToHost" (dict "pod" $pod "settings" $settings) }}
{{- include "fastdp.excludeNodes" (dict "object" $object "names" $.Values.excludeNodes "isUpgrade" $.Release.IsUpgrade) }}
{{- include "fastdp.imagePullSecrets" (dict "pod" $pod "secrets" $.Values.imagePullSecrets) }}
{{- range $container := concat $pod.initContainers $pod.containers }}
{{- with $.Values.image }}{{ $_ := set $container "image" . }}{{ end }}
{{- $env := list }}
{{- range $container.env }}
{{- $overridden := or (hasKey $.Values.env .name) (and $settings.passwordSecret (eq .name "WEAVE_PASSWORD")) }}
{{- if not $overridden }}{{ $env = append $env . }}{{ end }}
{{- end }}
{{- range $name, $value := $.Values.env }}
{{- /* A secondary network refuses an empty password, and runs unencrypted only without the variable. */}}
{{- if or (ne $name "WEAVE_PASSWORD") $value }}{{ $env = append $env (dict "name" $name "value" (toString $value)) }}{{ end }}
{{- end }}
{{- if eq $container.name "weave" }}
{{- $derived := dict "NEW_CLUSTER_RANGE" $settings.range "HOST_CNI_BIN_DIR" $settings.binDir "HOST_CNI_CONF_DIR" $settings.confDir }}
{{- range $name, $value := $derived }}
{{- if and $value (not (hasKey $.Values.env $name)) }}{{ $env = append $env (dict "name" $name "value" $value) }}{{ end }}
{{- end }}
{{- range $settings.env }}{{ if not (hasKey $.Values.env .name) }}{{ $env = append $env . }}{{ end }}{{ end }}
{{- if $settings.mountPassword }}
{{- $env = append $env (dict "name" "WEAVE_PASSWORD_FILE" "value" "/etc/fastdp/password") }}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "password" "mountPath" "/etc/fastdp")) }}
{{- $secret := dict "secretName" $settings.passwordSecret "defaultMode" 256 }}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "password" "secret" $secret)) }}
{{- else if $settings.passwordSecret }}
{{- $key := dict "name" $settings.passwordSecret "key" "password" }}
{{- $env = append $env (dict "name" "WEAVE_PASSWORD" "valueFrom" (dict "secretKeyRef" $key)) }}
{{- end }}
{{- if and $settings.monitoring (not $container.ports) }}
{{- $_ := set $container "ports" (list (dict "name" "metrics" "containerPort" 6782)) }}
{{- end }}
{{- with concat ($settings.args | default list) ($.Values.args | default list) }}{{ $_ := set $container "args" . }}{{ end }}
{{- with $.Values.resources }}{{ $_ := set $container "resources" . }}{{ end }}
{{- if $settings.hostPID }}
{{- $capabilities := $container.securityContext.capabilities }}
{{- $_ := set $capabilities "add" (append $capabilities.add "SYS_PTRACE") }}
{{- end }}
{{- end }}
{{- with $env }}{{ $_ := set $container "env" . }}{{ end }}
{{- end }}
{{- if and $settings.hostPID (not $settings.remove) }}{{ $_ := set $pod "hostPID" true }}{{ end }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
