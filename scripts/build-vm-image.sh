#!/usr/bin/env bash
# Builds the Debian 13 machine of the suite "vm": build-vm-image.sh DIRECTORY writes disk.img, kernel,
# initrd and root's SSH key. Both firewalls are installed and off. The machines have no network
# but their LAN, so apt's cache holds the dependencies of Gantry's package that are not installed.
set -euo pipefail

target=$1
root=$target/root
control=$(dirname -- "${BASH_SOURCE[0]}")/../deploy/package/debian/control
packages=(linux-image-cloud-amd64 systemd-sysv udev dbus kmod openssh-server ca-certificates curl procps
    docker.io docker-cli podman ufw firewalld nfs-kernel-server busybox-static ceph-common)

mkdir -p -- "$target"
ssh-keygen -q -t ed25519 -N '' -C vm -f "$target/key"
mmdebstrap --variant=apt --skip=cleanup/apt/lists --include="${packages[*]}" \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    trixie "$root" http://deb.debian.org/debian
# Unlike "install", "satisfy" chooses among alternatives as it will for the package.
chroot "$root" apt-get -q -y satisfy --no-install-recommends --download-only "$(sed -n 's/^Depends: //p' "$control")"

install -D -m 600 -- "$target/key.pub" "$root/root/.ssh/authorized_keys"
echo '/dev/vda / ext4 defaults 0 1' >"$root/etc/fstab"
# The kernel's command line has each machine's name and address.
rm -f -- "$root/etc/hostname"
: >"$root/etc/machine-id"
: >"$root/etc/resolv.conf"
# QEMU loads the copy below.
echo update_initramfs=no >"$root/etc/initramfs-tools/update-initramfs.conf"
systemctl --root="$root" enable systemd-networkd systemd-network-generator
systemctl --root="$root" disable firewalld nfs-server rpcbind.socket rpcbind podman podman.socket podman-restart podman-auto-update.timer
systemctl --root="$root" mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap dpkg-db-backup.timer

cp -- "$root"/boot/vmlinuz-* "$target/kernel"
cp -- "$root"/boot/initrd.img-* "$target/initrd"
mke2fs -q -t ext4 -d "$root" "$target/disk.img" 16G
rm -rf --one-file-system -- "$root"
