# shellcheck shell=sh disable=SC2154,SC2034
# Building for amd64 or arm64 on a machine of either kind (sourced after common.sh, not run).

cache=${XDG_CACHE_HOME:-$HOME/.cache}/fastdp

# choose_architecture [--arch NAME]: fails on any other arguments, and sets these variables:
#   architecture  Debian's name for the target, by default this machine's     native  Debian's name for this machine's
#   processor     the target's name in GNU tools and QEMU                     suffix  "-NAME" if the option was given
choose_architecture() {
    native=$(dpkg --print-architecture)
    case $#:${1-} in
        0:) architecture=$native suffix= ;;
        1:--arch=*) architecture=${1#*=} suffix=-${1#*=} ;;
        2:--arch) architecture=$2 suffix=-$2 ;;
        *) return 1 ;;
    esac
    case $architecture in
        amd64) processor=x86_64 ;;
        arm64) processor=aarch64 ;;
        *) [ -z "$suffix" ] || die "--arch must be amd64 or arm64, not '$architecture'" ;;
    esac
}

is_foreign() { [ "$architecture" != "$native" ]; }

# compile_programs COMPILER DIRECTORY: the two C programs. Their segments are aligned to 64 kB, the largest page size of arm64.
compile_programs() {
    flags="-std=c11 -O2 -s -static -Wall -Wextra -Werror"
    case $("$1" -dumpmachine) in aarch64*) flags="$flags -Wl,-z,max-page-size=65536" ;; esac
    # shellcheck disable=SC2086
    "$1" $flags -o "$2/fastdp-cni" "$root/platforms/cni/src/main/c/fastdp-cni.c"
    # shellcheck disable=SC2086
    "$1" $flags -o "$2/fastdp-docker" "$root"/platforms/docker/src/main/c/*.c
}

# copy_program DIRECTORY: copies dist/ for the chosen architecture. Its jars and native libraries serve both architectures. The
# class data archive is left out, because it fits only one JVM and one installation path.
copy_program() {
    mkdir -p "$1"
    cp -Rp "$root/dist/." "$1"
    rm -f "$1"/lib/*.jsa
    if is_foreign; then
        need "cross-$architecture"
        compile_programs "$processor-linux-gnu-gcc" "$1/bin"
    fi
    chmod -R u=rwX,go=rX "$1"
}
