# shellcheck shell=sh disable=SC2154
# The trimmed Java runtime of the image and the package (sourced after architectures.sh, not run).

# What the program and its libraries need.
java_modules=java.base,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.xml,jdk.net,jdk.unsupported
# The Debian release whose JDK and packages serve other architectures.
debian_suite=trixie
java_home=${FASTDP_JAVA_HOME:-${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")}}

debian_apt() { "$root/scripts/lib/debian-apt" "$architecture/$debian_suite" "$@"; }

# Unpacks the modules of Debian's JDK, and prints their directory. jlink links modules of any architecture, but only those of its
# own major version.
debian_java_modules() (
    jdk=openjdk-$("$java_home/bin/jlink" --version | sed 's/[^0-9].*//')-jdk-headless
    wanted=$(debian_apt apt-cache show --no-all-versions "$jdk" 2>/dev/null | grep '^Filename: ') ||
        die "Debian's $debian_suite has no $jdk for $architecture: set FASTDP_JAVA_HOME to a JDK of a version that it has"
    unpacked=$root/target/jdk-$architecture
    if [ "$wanted" != "$(cat "$unpacked/source" 2>/dev/null)" ]; then
        rm -rf "$unpacked"
        mkdir -p "$unpacked"
        cd "$unpacked" || exit
        debian_apt apt-get -qq download "$jdk" >&2 || die "apt cannot download $jdk for $architecture"
        dpkg-deb --fsys-tarfile ./*.deb | tar -x --wildcards --transform='s|.*/||' '*.jmod' || exit
        rm ./*.deb
        echo "$wanted" >source
    fi
    echo "$unpacked"
)

# link_java_runtime own|debian DIRECTORY: links the runtime from this machine's JDK, or from Debian's for the chosen architecture.
link_java_runtime() (
    origin=$1 runtime=$2
    set -- --strip-debug
    # This machine's objcopy cannot read the libraries of another architecture.
    if is_foreign; then
        need "cross-$architecture"
        set -- --strip-java-debug-attributes "--strip-native-debug-symbols=objcopy=$(command -v "$processor-linux-gnu-objcopy")"
    fi
    if [ "$origin" = debian ]; then
        modules=$(debian_java_modules) || exit
        # Debian's modules have 600 MB of debugging symbols in files of their own.
        set -- "$@" --module-path "$modules" '--exclude-files=glob:**.debuginfo'
    fi
    "$java_home/bin/jlink" "$@" --add-modules $java_modules --no-header-files --no-man-pages --vm=server --output "$runtime" >&2 || exit
    rm -f "$runtime/lib/jexec" "$runtime/lib/jrt-fs.jar"
    # For a provider that is not built in, Java loads all that any jar brings: 0.6 s of processor time at the first use of TLS.
    sed -i -E '/^security\.provider\.[0-9]+=/{/=(SUN|SunRsaSign|SunEC|SunJSSE|SunJCE)$/!d}' "$runtime/conf/security/java.security"
    chmod -R u=rwX,go=rX "$runtime"
)

# with_java_runtime DIRECTORY: adds that runtime to the bill of materials on standard input. The serial number belongs to
# the program's own document, so it is left out.
with_java_runtime() {
    sed '/^  "serialNumber"/d; /^  "components" : \[/a\
    {"type": "platform", "name": "openjdk", "version": '"$(sed -n 's/^JAVA_VERSION=//p' "$1/release")"'},'
}
