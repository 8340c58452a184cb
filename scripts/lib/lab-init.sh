#!/bin/sh
# The lab's init process: builds an overlay root file system, runs the plan,
# saves its exit status and halts the kernel. Runs once outside the new root and once inside it.
# shellcheck disable=SC2154 # lab_* come from the plan
set -eu
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

halt() {
    trap - EXIT
    [ "$lab_kernel" != host ] || exit 0
    echo o >/proc/sysrq-trigger
    sleep 10
}

fail() {
    echo "lab-init: $*" >&2
    halt
}

# hostfs takes its directory as a bare option only through the old mount API, which newer versions of mount do not use by themselves.
mount_hostfs() { LIBMOUNT_FORCE_MOUNT2=always mount -t hostfs -o "$1" none "$2"; }

# A mount of its own, since the root one is read-only; on the machine's own kernel a bind mount does it.
expose() { # DIRECTORY MOUNT-POINT NAME
    case $lab_kernel in
        host) mount --bind "$1" "$2" ;;
        uml) mount_hostfs "$1" "$2" ;;
        qemu) mount -t 9p -o cache=mmap,trans=virtio,version=9p2000.L,msize=512000 "$3" "$2" ;;
    esac
}

bind_other_disks() {
    while read -r _ point type _; do
        case $type in ext[234] | xfs | btrfs | zfs | virtiofs | 9p | fuse*) ;; *) continue ;; esac
        [ "$point" != / ] && [ -d "/mnt/root$point" ] || continue
        mount --bind "$point" "/mnt/root$point" && mount -o remount,bind,ro "/mnt/root$point" || :
    done </proc/mounts
}

outside() {
    if [ "$lab_kernel" = host ]; then mount --make-rprivate /; else mount -t proc proc /proc; fi
    mount -t tmpfs -o mode=755 tmpfs /mnt
    mkdir /mnt/upper /mnt/work /mnt/root /mnt/modules
    if [ "$lab_kernel" = uml ]; then
        mount_hostfs "$lab_modules" /mnt/modules
        insmod "/mnt/modules/$(uname -r)/kernel/fs/overlayfs/overlay.ko"
    fi
    mount -t overlay overlay -o lowerdir=/,upperdir=/mnt/upper,workdir=/mnt/work /mnt/root || fail "no overlay"
    cd /mnt/root
    mkdir -p mnt .old
    expose "$lab_control" "$PWD/mnt" control
    if [ "$lab_kernel" = host ]; then
        bind_other_disks
        mount --rbind /dev dev
    fi
    pivot_root . .old
    exec chroot . /mnt/init inside
}

mount_file_systems() {
    # /lib may be a link: make the directory where it leads. Containers that show the host's modules need one in any case.
    mkdir -p /lib/modules
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    mount -t cgroup2 cgroup2 /sys/fs/cgroup 2>/dev/null || :
    if [ "$lab_kernel" != host ]; then
        mount -t devtmpfs devtmpfs /dev
        mkdir -p /dev/pts /dev/shm
        mount -t devpts -o mode=620,ptmxmode=666 devpts /dev/pts
        ln -sfn /proc/self/fd /dev/fd
        ln -sfn fd/0 /dev/stdin
        ln -sfn fd/1 /dev/stdout
        ln -sfn fd/2 /dev/stderr
    fi
    case $lab_kernel in
        uml) mount_hostfs "$lab_modules" /lib/modules ;;
        qemu) mount --bind "$lab_modules" /lib/modules ;;
    esac
    mount -t tmpfs -o mode=1777 tmpfs /dev/shm
    mount -t tmpfs -o mode=755 tmpfs /run
    mkdir -p /run/lock /run/netns
    # The project is read-only, because writes to the overlay would be lost silently.
    mount --bind "$lab_project" "$lab_project"
    mount -o remount,bind,ro "$lab_project"
    mkdir -p "$lab_results"
    # The directory itself, not what the overlay shows of it.
    old=
    [ "$lab_kernel" != host ] || old=/.old
    expose "$old$lab_results" "$lab_results" results
    umount -l /.old
}

# Before anything asks openvswitch for a vxlan vport: its own request for the module can deadlock.
load_modules() {
    for module in openvswitch vxlan vport-vxlan veth bridge dummy tun; do
        modprobe -q "$module" || :
    done
    # As on a node of Kubernetes. Without nftables it would only slow all frames down.
    case $FASTDP_LAB_KERNEL in host | uml) ;; *) modprobe br_netfilter ;; esac
}

inside() {
    mount_file_systems
    load_modules
    hostname lab
    ip link set lo up
    # Room for the upcall sockets of the agent, as on any current distribution or more.
    echo 8388608 >/proc/sys/net/core/rmem_max 2>/dev/null || :
    # As an agent with a password sets it on a host; the namespaces of the lab's nodes do not have it.
    echo 10000 >/proc/sys/net/core/netdev_max_backlog 2>/dev/null || :
    if [ "$lab_kernel" = uml ]; then
        # LD_PRELOAD would be inherited by containers, which lack the file.
        install -m 644 /mnt/quick.so /usr/lib/lab-quick.so
        echo /usr/lib/lab-quick.so >>/etc/ld.so.preload
    fi
    export HOME=/root
    cd "$lab_directory" 2>/dev/null || cd /
    status=0
    case $lab_kernel in
        host) run || status=$? ;;
        uml) run_on_consoles /dev/tty1 /dev/tty2 || status=$? ;;
        qemu) run_on_consoles /dev/ttyS1 /dev/ttyS2 || status=$? ;;
    esac
    echo "$status" >/mnt/exit
    sync
    halt
}

# Not a child of `setsid sh -c`, so that the plan's function is known.
run() (
    set +e
    if [ "$lab_interactive" = yes ]; then
        lab_command <&0 >&3 2>&4
    else
        lab_command </dev/null >&3 2>&4
    fi
)

run_on_consoles() { # OUTPUT ERRORS
    if [ "$lab_interactive" = yes ]; then
        # shellcheck disable=SC2086
        stty sane rows "${lab_size% *}" columns "${lab_size#* }" <"$1"
        # shellcheck disable=SC2094 # a terminal
        setsid -c /bin/sh -c '. /mnt/plan && cd "$0" && lab_command' "$PWD" <"$1" >"$1" 2>&1
    else
        stty raw -echo <"$1"
        stty raw -echo <"$2"
        setsid /bin/sh -c '. /mnt/plan && cd "$0" && lab_command' "$PWD" </dev/null >"$1" 2>"$2"
    fi
}

# On any failure the kernel is halted, to avoid the panic that the exit of PID 1 causes.
trap halt EXIT
if [ "${1-}" = inside ]; then
    . /mnt/plan
    inside
else
    . "${fastdp_lab:?}/plan"
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
    outside
fi
