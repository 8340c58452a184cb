{{- /* "true" or "false" for the words that the agent accepts as booleans, and nothing for any other value. */ -}}
{{- define "fastdp.boolean" }}
{{- $text := lower (trim (toString .)) }}
{{- if has $text (list "1" "t" "true" "y" "yes" "on") }}true{{ end }}
{{- if has $text (list "0" "f" "false" "n" "no" "off") }}false{{ end }}
{{- end }}

{{- /* The settings of the host as YAML: those of the preset, overridden by the values. Fails on an invalid value. */ -}}
{{- define "fastdp.settings" }}
{{- $settings := dict "loadKernelModules" true "remove" false }}

{{- $mode := lower (toString (.Values.mode | default "primary")) }}
{{- if not (has $mode (list "primary" "secondary")) }}
{{- fail (printf "mode is %q: set it to primary or secondary" (toString .Values.mode)) }}
{{- end }}
{{- $_ := set $settings "mode" $mode }}
{{- $env := .Values.env | default dict }}
{{- if hasKey $env "SECONDARY_NETWORK" }}{{ fail "env.SECONDARY_NETWORK is set: set the value mode instead" }}{{ end }}
{{- if and (eq $mode "secondary") (eq (include "fastdp.boolean" (toString $env.DIRECT_ROUTING)) "true") }}
{{- fail "env.DIRECT_ROUTING is on, but the nodes do not route a secondary network: remove it" }}
{{- end }}
{{- range list "EBPF" "FLOWS" "NAT_TRAVERSAL" "ISOLATE_SUBNETS" }}
{{- if and (eq $mode "secondary") (eq (include "fastdp.boolean" (toString (get $env .))) "true") }}
{{- fail (printf "env.%s is on, but a secondary network cannot use it: remove it" .) }}
{{- end }}
{{- end }}

{{- $presets := fromYaml (.Files.Get "presets.yaml") }}
{{- with .Values.preset }}
{{- $name := lower (toString .) }}
{{- if not (hasKey $presets $name) }}
{{- fail (printf "preset %q is unknown: choose one of %s, or leave it empty" (toString .) (keys $presets | sortAlpha | join ", ")) }}
{{- end }}
{{- $preset := get $presets $name }}
{{- if eq $mode "secondary" }}{{ $preset = merge (dict) ($preset.secondary | default dict) (omit $preset "range") }}{{ end }}
{{- range $key, $value := omit $preset "secondary" }}{{ $_ := set $settings $key $value }}{{ end }}
{{- end }}

{{- $cni := .Values.cni | default dict }}
{{- if not (kindIs "map" $cni) }}{{ fail (printf "cni is %q: set cni.binDir or cni.confDir instead" (toString $cni)) }}{{ end }}
{{- range $key, $_ := omit $cni "binDir" "confDir" }}
{{- fail (printf "cni.%s is unknown: the values are cni.binDir and cni.confDir" $key) }}
{{- end }}
{{- range $name, $value := dict "cni.binDir" $cni.binDir "cni.confDir" $cni.confDir "stateDir" .Values.stateDir }}
{{- if $value }}
{{- $path := toString $value }}
{{- if or (not (isAbs $path)) (eq (clean $path) "/") (has ".." (splitList "/" $path)) }}
{{- fail (printf "%s is %q: give the absolute path of a directory on the nodes, other than / and without .." $name $path) }}
{{- end }}
{{- $_ := set $settings (trimPrefix "cni." $name) (clean $path) }}
{{- end }}
{{- end }}

{{- range $name, $value := pick .Values "loadKernelModules" "remove" "hostPID" "monitoring" "admissionPolicy" "skipAdmissionPolicy" "mountPassword" }}
{{- $text := include "fastdp.boolean" (toString $value) }}
{{- if $text }}
{{- $_ := set $settings $name (eq $text "true") }}
{{- else if and (eq $name "monitoring") (kindIs "map" $value) }}
{{- /* Many charts have monitoring.enabled. */}}
{{- $_ := set $settings $name (and (not (empty $value)) (ne (include "fastdp.boolean" (toString $value.enabled)) "false")) }}
{{- else if $value }}
{{- fail (printf "%s is %q: set it to true or false" $name (toString $value)) }}
{{- end }}
{{- end }}

{{- $_ := set $settings "passwordSecret" .Values.passwordSecret }}
{{- $configurations := fromYaml (.Files.Get "configurations.yaml") }}
{{- with .Values.configuration }}
{{- $name := lower (toString .) }}
{{- if not (hasKey $configurations $name) }}
{{- fail (printf "configuration %q is unknown: choose one of %s" (toString .) (keys $configurations | sortAlpha | join ", ")) }}
{{- end }}
{{- if eq $mode "secondary" }}{{ fail "configuration is set, but it is only for a primary network: set passwordSecret instead" }}{{ end }}
{{- /* merge fills in only what is still empty or false. */}}
{{- $_ := merge $settings (get $configurations $name) (dict "passwordSecret" "fastdp-password" "mountPassword" true) }}
{{- end }}

{{- if and $settings.mountPassword (not $settings.passwordSecret) }}
{{- fail "mountPassword is on, but passwordSecret is empty: set it to the name of the Secret" }}
{{- end }}

{{- toYaml $settings }}
{{- end }}

{{- /*
Keeps a DaemonSet's pods off the nodes of the value excludeNodes, in place. Without that value, the exclusions of the
installed DaemonSet stay, so that an upgrade never readmits a lost node by accident.
*/ -}}
{{- define "fastdp.excludeNodes" }}
{{- $fields := list }}
{{- if kindIs "invalid" .names }}
{{- $installed := dict }}
{{- if .isUpgrade }}{{ $installed = lookup "apps/v1" "DaemonSet" .object.metadata.namespace .object.metadata.name }}{{ end }}
{{- $terms := dig "spec" "template" "spec" "affinity" "nodeAffinity" "requiredDuringSchedulingIgnoredDuringExecution" "nodeSelectorTerms" list $installed }}
{{- with first $terms }}{{ $fields = .matchFields }}{{ end }}
{{- else if kindIs "map" .names }}
{{- fail "excludeNodes is a map: set it to a list of node names" }}
{{- else }}
{{- /* A requirement on a field takes only one value. */}}
{{- range regexFindAll "[^\\s,]+" (join "," .names) -1 | uniq }}
{{- $fields = append $fields (dict "key" "metadata.name" "operator" "NotIn" "values" (list .)) }}
{{- end }}
{{- end }}
{{- $required := .object.spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution }}
{{- with $fields }}{{ $_ := set (first $required.nodeSelectorTerms) "matchFields" . }}{{ end }}
{{- end }}

{{- /* Gives a pod the Secrets of the value imagePullSecrets, in place. Charts differ in whether they take names or references. */ -}}
{{- define "fastdp.imagePullSecrets" }}
{{- $references := list }}
{{- range $secret := ternary .secrets (compact (list .secrets)) (kindIs "slice" .secrets) }}
{{- $name := $secret }}
{{- if kindIs "map" $secret }}{{ $name = $secret.name }}{{ end }}
{{- if not $name }}{{ fail "imagePullSecrets has an entry without a name: set it to a list of the names of Secrets" }}{{ end }}
{{- $references = append $references (dict "name" (toString $name)) }}
{{- end }}
{{- with $references }}{{ $_ := set $.pod "imagePullSecrets" . }}{{ end }}
{{- end }}

{{- /*
Applies the settings to the volumes and capabilities of a pod, in place. A CNI directory is mounted where the program
expects the usual one, so the program needs no option for it.
*/ -}}
{{- define "fastdp.fitToHost" }}
{{- $settings := .settings }}
{{- $hostPaths := dict "cni-bin" $settings.binDir "cni-conf" $settings.confDir "weavedb" $settings.stateDir }}
{{- $mountPaths := dict "cni-bin" "/host/opt/cni/bin" "cni-conf" "/host/etc/cni/net.d" "weavedb" "/weavedb" }}
{{- $unused := list }}
{{- if $settings.binDir }}{{ $unused = append $unused "cni-bin2" }}{{ end }}
{{- if not $settings.loadKernelModules }}{{ $unused = append $unused "lib-modules" }}{{ end }}

{{- $volumes := list }}
{{- range $volume := .pod.volumes }}
{{- with get $hostPaths $volume.name }}{{ $_ := set $volume "hostPath" (dict "path" . "type" "DirectoryOrCreate") }}{{ end }}
{{- if not (has $volume.name $unused) }}{{ $volumes = append $volumes $volume }}{{ end }}
{{- end }}
{{- $_ := set .pod "volumes" $volumes }}

{{- range $container := concat .pod.initContainers .pod.containers }}
{{- $mounts := list }}
{{- range $mount := $container.volumeMounts }}
{{- if get $hostPaths $mount.name }}{{ $_ := set $mount "mountPath" (get $mountPaths $mount.name) }}{{ end }}
{{- if not (has $mount.name $unused) }}{{ $mounts = append $mounts $mount }}{{ end }}
{{- end }}
{{- with $mounts }}{{ $_ := set $container "volumeMounts" . }}{{ end }}
{{- $capabilities := $container.securityContext.capabilities }}
{{- if and $capabilities.add (not $settings.loadKernelModules) }}
{{- $_ := set $capabilities "add" (without $capabilities.add "SYS_MODULE") }}
{{- end }}
{{- end }}
{{- end }}
