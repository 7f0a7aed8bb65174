#!/usr/bin/env bash
# Packs what assemble.sh has made for Debian and Ubuntu: deb.sh PROGRAM DIRECTORY writes
# DIRECTORY/gantry_<version>_<architecture>.deb and prints it.
set -euo pipefail

here=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")
program=$1 directory=$2
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-1767225600}
if ! command -v dpkg-deb >/dev/null; then
    echo 'No .deb is built: that needs dpkg-deb.' >&2
    exit 0
fi
version=$("$program/bin/gantry" version | cut -d ' ' -f 2)
architecture=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
build=deb-$version-$(cd -- "$program" && find . -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c 1-12)

umask 022
root=$(mktemp -d)
trap 'rm -rf -- "$root"' EXIT
chmod 755 -- "$root"
mkdir -p -- "$root"/{DEBIAN,usr/bin,usr/lib} "$directory"
# The start-up caches need the times of the jars, which dpkg keeps.
cp -a -- "$program" "$root/usr/lib/gantry"
ln -s /opt/gantry/bin/gantry "$root/usr/bin/gantry"
install -D -m 644 -t "$root/usr/lib/systemd/system" -- "$program"/systemd/*.service
install -D -m 644 -- "$program/systemd/gantry.sysusers.conf" "$root/usr/lib/sysusers.d/gantry.conf"
install -D -m 644 -- "$program/LICENSE" "$root/usr/share/doc/gantry/copyright"
size=$(du -sk --apparent-size -- "$root" | cut -f 1)
for file in control postinst prerm postrm; do
    sed "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@SIZE@/$size/; s/@BUILD@/$build/" \
        "$here/debian/$file" >"$root/DEBIAN/$file"
done
chmod 755 -- "$root"/DEBIAN/p*

package=$(cd -- "$directory" && pwd)/gantry_${version}_$architecture.deb
# Most of it is compressed already, and gzip is the quickest to unpack that every dpkg knows.
dpkg-deb --root-owner-group -Zgzip -z1 --build "$root" "$package" >/dev/null
printf '%s\n' "$package"
