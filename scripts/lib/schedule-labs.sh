# shellcheck shell=sh disable=SC2154
# Distributes end-to-end classes over concurrent labs. Sourced by scripts/test, which provides `root`, `reports`, `with`,
# `without`, `not_passed`, `may_skip` and `start_static_checks`.
# Labs of one kernel get the same list, and each runs the next class that no other has started.

# These start first, so that none of them is left to run alone at the end.
slowest="TraceIT RealKubernetesIT RealKubernetesIpv6IT RealKubernetesQuickStartIT PolicyTruthTableIT KubernetesPeersIT PolicyEnforcementIT DockerRestartIT"
slowest="RandomFaultsIT FaultPlansIT FastPathDifferentialIT AddressOwnershipIT $slowest HostRepairIT DoctorIT BootstrapIT"
slowest="$slowest VxlanDevicesIT SourceGuardLifecycleIT DockerPluginIT CniPluginIT VerifyIT StaleBridgeAddressIT SharedPortsIT"

# The releases from which tests upgrade.
previous_release=290da586
latest_release=19bd310c

cpus=$(sed -n 's/^Cpus_allowed_list:[[:space:]]*//p' /proc/self/status)
first_cpu=${cpus%%[,-]*}
last_cpu=${cpus##*[,-]}

slowest_first() {
    for class in $slowest; do
        case " $* " in *" $class "*) echo "$class" ;; esac
    done
    for class; do
        case " $slowest " in *" $class "*) ;; *) echo "$class" ;; esac
    done
}

# in_lab KERNEL NUMBER CPUS CLASS...: prints a line for each class, and writes all output to KERNEL-NUMBER.log. Labs are numbered
# from 0, and one that would have no class to run is not started.
in_lab() (
    kernel=$1 number=$2 allowed=$3 part=$1-$2
    shift 3
    [ $# -gt "$number" ] || exit 0
    {
        FASTDP_LAB_PART=$part taskset -c "$allowed" "$root/scripts/lab" --kernel "$kernel" --timeout 14400 \
            --results "$reports" -- "$root/scripts/lib/run-e2e" "$@" 2>&1 || echo "$part" >>"$reports/broken"
    } | tee -a "$reports/$part.log" | sed -un '/^ *[0-9]* of [0-9]* classes: /p'
)

# provide_release VARIABLE COMMIT: builds the program of a release, and exports its location.
provide_release() {
    program=$("$root/scripts/lib/released-build" --program "$2" 2>"$reports/build-$2.log") || echo "build-$2" >>"$reports/broken"
    export "$1=$program"
}

# Provides what these classes need on any kernel.
provide_tools() {
    case " $* " in *" DoctorHostIT "*) need hosts ;; esac
    case " $* " in *" MulticastProgramsIT "*) need groups ;; esac
    case " $* " in *" Docker"* | *" DnsServerIT "*) need docker ;; esac
    [ -z "$(with '.*previousProgram' "$@")" ] || provide_release FASTDP_PREVIOUS_BUILD "$previous_release"
    [ -z "$(with '.*latestProgram' "$@")" ] || provide_release FASTDP_LATEST_BUILD "$latest_release"
}

# Provides the programs that these classes need on the host kernel, and exports their locations.
fetch_programs() {
    case " $* " in *" RealKubernetes"*)
        export FASTDP_KUBERNETES FASTDP_KUBERNETES_MISSING
        FASTDP_KUBERNETES=$("$root/scripts/lib/kubernetes-programs" 2>"$reports/kubernetes.log") ||
            FASTDP_KUBERNETES_MISSING=$(tail -n 1 "$reports/kubernetes.log" | tr -d "'")
        ;;
    esac
    case " $* " in *" RealKubernetesPluginIT "*)
        export FASTDP_CONTAINERD
        FASTDP_CONTAINERD=$("$root/scripts/lib/runtime-programs" containerd 2>"$reports/containerd.log") || echo containerd >>"$reports/broken"
        ;;
    esac
    case " $* " in *" RealKubernetesClusterPolicyIT "*)
        export FASTDP_COREDNS
        FASTDP_COREDNS=$("$root/scripts/lib/runtime-programs" coredns 2>"$reports/coredns.log") || echo coredns >>"$reports/broken"
        ;;
    esac
    case " $* " in *" NomadIT "*)
        export FASTDP_NOMAD
        FASTDP_NOMAD=$("$root/scripts/lib/runtime-programs" nomad 2>"$reports/nomad.log") || echo nomad >>"$reports/broken"
        ;;
    esac
    case " $* " in *" SystemdHostIT "* | *" DockerQuickStartIT "* | *" PackageUpgradeIT "* | *" PodmanIT "*)
        export FASTDP_SYSTEMD_ROOT
        FASTDP_SYSTEMD_ROOT=$("$root/scripts/lib/systemd-root" 2>"$reports/systemd-root.log") || echo systemd-root >>"$reports/broken"
        ;;
    esac
    case " $* " in *" PackageUpgradeIT "* | *" RealKubernetesUpgradeIT "* | *" UnknownSendersIT "*)
        export FASTDP_RELEASED_BUILD
        FASTDP_RELEASED_BUILD=$("$root/scripts/lib/released-build" 88542840 2>"$reports/released-build.log") ||
            echo released-build >>"$reports/broken"
        ;;
    esac
    case " $* " in *" Arm64PackageIT "* | *" Arm64ImageIT "*)
        export FASTDP_ARM64_ROOT
        FASTDP_ARM64_ROOT=$("$root/scripts/lib/arm64-root" 2>"$reports/arm64-root.log") || echo arm64-root >>"$reports/broken"
        ;;
    esac
    case " $* " in *" ReleaseIT "*) need push registry ;; esac
    case " $* " in *" PackageUpgradeIT "* | *" RealKubernetesUpgradeIT "* | *" ReleaseIT "*)
        echo "building a trial release" >&2
        "$root/scripts/lib/trial-release" >"$reports/trial-release.log" 2>&1 || echo trial-release >>"$reports/broken"
        ;;
    esac
    # This publishes nothing. It downloads what Maven needs for publishing, because the lab has no network. An external project
    # gets Guava's dependencies in the versions that Guava declares.
    case " $* " in *" PublishedLibrariesIT "*)
        maven deploy -pl odp,sleeve -am -Dmaven.test.skip -Dmaven.install.skip -Dmaven.deploy.skip || :
        # shellcheck disable=SC2016
        maven -N dependency:get '-Dartifact=com.google.guava:guava:${guava.version}' || :
        ;;
    esac
}

# Builds the container image and the Debian package if these classes test them.
build_artifacts() {
    case " $* " in *" ContainerImageIT "* | *" RealKubernetes"*)
        # Only the slow tests wait for the Go compiler. The others take this machine's older build of the plugins.
        if [ "$FASTDP_E2E_THOROUGH" = yes ]; then cni_plugins=${FASTDP_CNI_PLUGINS-}; else cni_plugins=/usr/lib/cni; fi
        FASTDP_CNI_PLUGINS=$cni_plugins taskset -c "$last_cpu" "$root/scripts/image" >"$reports/image.log" 2>&1 || echo image >>"$reports/broken"
        ;;
    esac
    case " $* " in *" DebianPackageIT "* | *" SystemdHostIT "* | *" DockerQuickStartIT "*)
        taskset -c "$last_cpu" "$root/scripts/package" >"$reports/package.log" 2>&1 || echo package >>"$reports/broken"
        ;;
    esac
    case " $* " in *" Arm64"*)
        { "$root/scripts/package" --arch arm64 && "$root/scripts/image" --arch arm64; } >"$reports/arm64.log" 2>&1 ||
            echo arm64 >>"$reports/broken"
        ;;
    esac
}

# on_host NUMBER: a lab on the host kernel, once QEMU has finished and the artifacts are built.
on_host() {
    until [ -e "$reports/host-may-start" ]; do
        kill -0 "$$" || return
        sleep 1
    done
    # shellcheck disable=SC2086
    in_lab host "$1" "$cpus" $host_classes
}

# runnable KERNEL CLASS...: those classes whose tools and privileges exist. In a run that may skip, the reason for each of the
# others goes to the file `skipped`.
runnable() {
    kernel=$1
    shift
    for class; do
        groups=lab
        case $class in Docker* | DnsServerIT) groups="lab docker" ;; CniPluginIT) groups="lab pods" ;; esac
        [ "$kernel" = host ] || { [ -n "$host_serves" ] && [ -d /sys/module/openvswitch ]; } || groups="$groups uml"
        # shellcheck disable=SC2086
        lacking=$([ -z "$may_skip" ] || missing_commands $groups)
        [ -n "$host_serves" ] || [ "$kernel" != host ] || lacking=${lacking:-the privilege to create network namespaces}
        if [ -z "$lacking" ]; then echo "$class"; else echo "needs $lacking" >>"$reports/skipped"; fi
    done
}

# run_in_labs CLASS...
# shellcheck disable=SC2046,SC2086 # lists of class names
run_in_labs() {
    qemu_classes=$(not_passed qemu $(with @FullKernel "$@"))
    set -- $(without @FullKernel "$@")
    host_classes='' openvswitch_classes=$*
    host_serves=$([ $# -eq 0 ] || ! host_kernel_serves || echo yes)
    # User-mode Linux is too slow to stand in for the host's kernel in a quick run.
    if [ -n "$host_serves$may_skip" ]; then
        host_classes=$(with @AnyKernel "$@")
        openvswitch_classes=$(without @AnyKernel "$@")
        [ -d /sys/module/openvswitch ] || host_classes="$(with @EachKernel "$@") $host_classes"
        host_classes=$(slowest_first $(runnable host $(not_passed host $host_classes)))
    fi
    openvswitch_classes=$(runnable auto $(not_passed auto $openvswitch_classes))
    provide_tools $qemu_classes $host_classes $openvswitch_classes
    fetch_programs $host_classes
    start_static_checks
    FASTDP_E2E_CLASSES=$(echo $qemu_classes $host_classes $openvswitch_classes | wc -w)
    FASTDP_E2E_BEGUN=$(date +%s)
    export FASTDP_E2E_CLASSES FASTDP_E2E_BEGUN

    # Tests spend much of their time waiting, so four labs run at once: two with openvswitch, each pinned to one CPU, and two on
    # the host kernel. A lab with openvswitch that has finished is replaced by a further one on the host kernel. QEMU needs a CPU
    # to itself, so it runs first, beside only the work that is pinned to the last CPU. A single CPU gets half of the labs.
    if [ "$first_cpu" = "$last_cpu" ]; then
        in_lab qemu 0 "$cpus" $qemu_classes
        { in_lab auto 0 "$cpus" $openvswitch_classes && on_host 1; } &
        build_artifacts $host_classes
        : >"$reports/host-may-start"
        on_host 0
        wait
        return
    fi
    { in_lab auto 0 "$last_cpu" $openvswitch_classes && on_host 2; } &
    build_artifacts $host_classes &
    artifacts=$!
    in_lab qemu 0 "$cpus" $qemu_classes
    # In reverse order, so that the two labs meet in the middle and seldom start the same @SharedPair twice.
    { in_lab auto 1 "$first_cpu" $(printf '%s\n' $openvswitch_classes | tac) && on_host 3; } &
    wait "$artifacts"
    : >"$reports/host-may-start"
    on_host 0 &
    on_host 1 &
    wait
}

# run_on_newest NAME CLASS...: labs on Debian's newest kernel, each with a CPU to itself. Their reports get a directory of their own,
# because the same classes may have run before.
run_on_newest() {
    all_reports=$reports reports=$reports/newest-$1
    shift
    mkdir -p "$reports"
    # shellcheck disable=SC2046
    set -- $(slowest_first $(not_passed newest "$@"))
    provide_tools "$@"
    fetch_programs "$@"
    build_artifacts "$@"
    FASTDP_E2E_BEGUN=$(date +%s)
    export FASTDP_E2E_CLASSES=$# FASTDP_E2E_BEGUN
    # The download must not run twice at once.
    [ $# -eq 0 ] || { need image qemu && "$root/scripts/lib/qemu-kernel" newest >"$reports/kernel.log" 2>&1; } ||
        echo kernel >>"$reports/broken"
    [ "$first_cpu" = "$last_cpu" ] || in_lab newest 1 "$last_cpu" "$@" &
    in_lab newest 0 "$first_cpu" "$@"
    wait
    [ ! -e "$reports/broken" ] || echo "${reports##*/}" >>"$all_reports/broken"
    reports=$all_reports
}
