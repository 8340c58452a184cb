# shellcheck shell=sh disable=SC2154
# Shared by the scripts (sourced, not run). The caller has set `root` to the project's directory.

die() {
    echo "${0##*/}: $*" >&2
    exit 1
}

# An ordinary user's search path lacks the directories of ip and nft on some systems.
case :$PATH: in *:/usr/sbin:*) ;; *) PATH=$PATH:/usr/sbin:/sbin ;; esac

# missing_tools GROUP...: prints the Debian package and the command of each tool of these groups that is not installed.
missing_tools() {
    sed 's/#.*//' "$root/scripts/lib/packages" | while read -r group package command _; do
        case " $* " in *" $group "*) ;; *) continue ;; esac
        case $command in /*) [ -e "$command" ] ;; *) command -v "$command" >/dev/null ;; esac || echo "$package $command"
    done | sort -u
}

missing_packages() { missing_tools "$@" | cut -d ' ' -f 1 | uniq | paste -sd ' ' -; }
missing_commands() { missing_tools "$@" | cut -d ' ' -f 2 | paste -sd ' ' -; }

# provide GROUP...: installs the missing tools of these groups. If it cannot, it names all of them and fails. It runs in a
# subshell, because its callers have lists of packages too.
provide() (
    packages=$(missing_packages "$@")
    [ -n "$packages" ] || return 0
    if command -v apt-get >/dev/null && [ "$(id -u)" = 0 ]; then
        echo "installing Debian packages: $packages" >&2
        # shellcheck disable=SC2086
        install_packages $packages || :
        packages=$(missing_packages "$@")
        [ -n "$packages" ] || return 0
    fi
    echo "These tools are missing: $(missing_commands "$@")" >&2
    echo "On Debian, run this as root: apt-get install --no-install-recommends $packages" >&2
    return 1
)

# need GROUP...: provides tools without which the script cannot go on.
need() { provide "$@" || die "install the missing tools, or use scripts/dev-container"; }

# want GROUP...: provides the tools of the build, and those of these groups, without which some tests are skipped.
want() {
    ! provide build "$@" || return 0
    if [ "${FASTDP_REQUIRE_TOOLS-}" = 1 ] || [ -n "$(missing_tools build)" ]; then
        die "install the missing tools, or use scripts/dev-container"
    fi
    echo "The tests that need them will be skipped." >&2
}

# Root in a container may lack the capabilities, so the kernel is asked.
may_create_namespaces() { unshare --mount --net sh -c 'mount -t tmpfs tmpfs /mnt' 2>/dev/null; }

# Whether KVM can be opened and has hardware virtualization. Without the latter, a paravirtual backend such as PVM still creates
# a guest, but emulates its kernel until an instruction fails, and QEMU then hangs. Opening for writing would create a missing file.
has_kvm() { grep -Eq '^flags.* (vmx|svm)( |$)' /proc/cpuinfo && [ -c /dev/kvm ] && (: <>/dev/kvm) 2>/dev/null; }

# In a virtual machine, the device may open although it cannot create a guest. This needs QEMU.
kvm_works() {
    has_kvm && echo quit | qemu-system-x86_64 -accel kvm -cpu host -nodefaults -display none -monitor stdio >/dev/null 2>&1
}

# Prints those of the packages that apt can install. Ubuntu has no user-mode-linux, for example.
available() { env LC_ALL=C apt-cache policy "$@" | awk '/^[^ ]/ { name = substr($1, 1, length($1) - 1) } /Candidate: [0-9]/ { print name }'; }

# A policy-rc.d that says "no" keeps package scripts from starting daemons (openvswitch-switch would). A lock serializes
# installations, because several labs may start at once and apt would refuse the second. apt itself waits for other installers.
install_packages() (
    exec 9</var/lib/apt/lists
    flock 9
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        trap 'rm -f "$policy"' EXIT
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod 755 "$policy"
    fi
    export DEBIAN_FRONTEND=noninteractive
    log=$(mktemp)
    if { apt-get update -q && available "$@" | xargs apt-get -o DPkg::Lock::Timeout=300 install -q -y --no-install-recommends; } >"$log" 2>&1 </dev/null; then
        rm -f "$log"
        # The daemons must not start at the next boot either.
        case " $* " in *" prometheus "*) systemctl disable prometheus >/dev/null 2>&1 || : ;; esac
        case " $* " in *" docker.io "*) systemctl disable docker.service docker.socket >/dev/null 2>&1 || : ;; esac
        case " $* " in *" docker-registry "*) systemctl disable docker-registry >/dev/null 2>&1 || : ;; esac
        case " $* " in *" network-manager "*) systemctl disable NetworkManager NetworkManager-wait-online >/dev/null 2>&1 || : ;; esac
    else
        tail -n 20 "$log" >&2
        rm -f "$log"
        return 1
    fi
)

# The number of the last release, such as 0.4.0.
last_release() { sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' "$root/pom.xml"; }

# The version of dist/ as package names and image tags have it. A tag cannot hold the "+" that precedes a release's commit.
built_version() { sed 's/+.*//' "$root/dist/lib/version"; }

# in_modules PATH: lists this path in each Maven module that has it, relative to the project's directory.
in_modules() {
    sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$root/pom.xml" | while read -r module; do
        [ ! -e "$root/$module/$1" ] || echo "$module/$1"
    done
}

# Maven never deletes the jars of an earlier version of fastdp or a library, which would get onto the class path beside the new ones.
remove_jars_of_other_versions() {
    versions=$(cksum <"$root/pom.xml")
    [ "$(cat "$root/target/versions" 2>/dev/null)" != "$versions" ] || return 0
    rm -rf "$root"/*/target/lib "$root"/*/target/unchecked/lib "$root"/tests/*/target/unchecked/lib \
        "$root"/agent/target/agent-*.jar "$root"/agent/target/unchecked/agent-*.jar
    echo "$versions" >"$root/target/versions"
}

# Runs Maven, and prints its output only on failure. With a filled cache it needs no network.
maven() {
    command -v mvn >/dev/null || die "install JDK 25 and Maven 3.10 or newer, or use scripts/dev-container"
    [ -d "$HOME/.m2/repository" ] || echo "downloading Maven's plugins and dependencies" >&2
    mkdir -p "$root/target"
    remove_jars_of_other_versions
    # Unlike -q, this level keeps the warnings, which say why the compiler failed.
    mvn -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -B -ntp -nsu "$@" >"$root/target/${maven_log:-maven.log}" 2>&1 </dev/null || {
        cat "$root/target/${maven_log:-maven.log}" >&2
        return 1
    }
}

# Compiles the program and all tests without static checks. It reuses what scripts/build has compiled.
build_tests() {
    # These two plugins take a fifth of the time, and do not notice that their outputs are up to date.
    set -- "$root"/agent/target/unchecked/lib/bcprov-*.jar
    if [ -e "$1" ] && [ -z "$(find "$root" -name target -prune -o \( -name pom.xml -o -path '*/src/main/*' \) -newer "$1" -print)" ]; then
        set -- -Dshade.skip -Dcyclonedx.skip
    else
        set --
    fi
    maven package -Punchecked -T 3 -DskipTests "$@"
}

# exec_test_program CLASS ARGUMENT...: replaces this shell with a main class below io.fastdp.tests.
exec_test_program() {
    java_home=${FASTDP_JAVA_HOME:-${JAVA_HOME:-}} main=io.fastdp.tests.$1 built=$root/tests/target/unchecked
    shift
    exec "${java_home:+$java_home/bin/}java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Xmx${FASTDP_E2E_HEAP:-256m}" -XX:-UsePerfData \
        -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$built/test-classes:$built/lib/*" "$main" "$@"
}

test_program() (exec_test_program "$@")

# source_of CLASS: the file of a test class or benchmark in a package below $sources.
source_of() {
    set -- "$sources"/*/"$1.java"
    echo "$1"
}

# name_failures DIRECTORY...: prints each failed test in their XML reports, with the first and the last lines of its
# message, which often ends with a log.
name_failures() {
    find "$@" -name 'TEST-*.xml' -print0 2>/dev/null | xargs -0r awk '
        function attribute(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : "" }
        FNR == 1 { depth = split(FILENAME, path, "/"); setting = path[depth - 2] ~ /-on-/ ? " [" path[depth - 2] "]" : "" }
        /<testcase / { test = attribute("classname") " " attribute("name") setting }
        /<(failure|error)[ >]/ {
            count = split(attribute("message"), lines, "&#10;")
            print "failed: " test
            for (i = shown = 1; i <= count && shown <= 5; i++) if (lines[i] ~ /[^ ]/) { print "    " substr(lines[i], 1, 200); shown++ }
            if (i < count - 10) { i = count - 10; print "    ..." }
            for (; i <= count; i++) if (lines[i] ~ /[^ ]/) print "    " substr(lines[i], 1, 200)
        }' | sed 's/&lt;/</g; s/&gt;/>/g; s/&quot;/"/g; s/&amp;/\&/g'
}

# Whether the host kernel supports a lab without openvswitch: namespaces, veth, bridges and VXLAN.
host_kernel_serves() {
    "$root/scripts/lab" --kernel host --results "$root/target/probe" -- \
        sh -c 'ip link add left type veth peer name right && ip link add switch type bridge &&
            ip link add tunnel type vxlan id 1 dstport 6784' 2>/dev/null
}

# progress TEXT: announces the next of $steps steps on standard error, with the time since the first.
progress() {
    progress_step=$((${progress_step:-0} + 1)) progress_began=${progress_began:-$(date +%s)}
    echo "[$progress_step/${steps:?}, $(($(date +%s) - progress_began)) s] ${0##*/}: $*" >&2
}
