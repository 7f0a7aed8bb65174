# shellcheck shell=bash
# Packs an engine with this machine's shell and C library into DIRECTORY/context.tar, and installs nothing.
# The engine comes from the distribution if that has the version, else from conda-forge.
#
# usage: assemble.sh DIRECTORY ENGINE VERSION
set -euo pipefail
shopt -s nullglob
umask 022
cd -- "$1"
engine=$2 version=$3
mkdir -p root/{etc,tmp,data} root/usr/{bin,sbin,lib/locale,lib64}
chmod 1777 root/tmp
for directory in bin sbin lib lib64; do ln -s "usr/$directory" "root/$directory"; done

fail() {
    echo "$1" >&2
    exit 1
}

# unpack DIRECTORY PACKAGE...
unpack() {
    local package
    apt-get -qq -o "APT::Sandbox::User=$(id -un)" download "${@:2}" || fail 'apt-get cannot download the packages; run "apt-get update".'
    for package in ./*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x -C "$1" --keep-directory-symlink --exclude=./usr/share/{doc,man,locale}
        rm -- "$package"
    done
}

# LLVM serves only PostgreSQL's optional JIT.
unpack_with_libraries() {
    local libraries
    mapfile -t libraries < <(apt-cache depends --important "$@" | grep -o 'Depends: z\?lib.*' | cut -d' ' -f2 |
        grep -v -e llvm -e perl | xargs apt-cache depends --important --recurse | grep '^z\?lib[^:]*$')
    unpack root "$@" "${libraries[@]}"
    rm -rf root/usr/lib/postgresql/*/lib/{llvmjit*,bitcode}
}

case $engine in
    postgres) debian=("postgresql-$version" "postgresql-client-$version") conda=("postgresql=$version") ;;
    mariadb) debian=(mariadb-server mariadb-server-core mariadb-client-core mariadb-client) conda=() ;;
    mysql) debian=("mysql-server-core-$version" "mysql-client-core-$version" "mysql-server-$version") conda=("mysql-server=$version" "mysql-client=$version") ;;
    valkey) debian=(valkey-server valkey-tools) conda=("valkey-server=$version") ;;
esac

command -v apt-get >/dev/null || fail 'Building an image needs Debian or Ubuntu.'
base=(bash coreutils dash grep libc-bin sed tzdata util-linux)
offered=$(LC_ALL=C apt-cache policy "${debian[0]}" | sed -n '3s/ *Candidate: \([0-9]*:\)\?//p')
if [[ $offered == "$version".* ]]; then
    unpack_with_libraries "${base[@]}" "${debian[@]}"
elif [ ${#conda[@]} = 0 ]; then
    fail "This machine's packages have $engine ${offered:-in no version}, not $version."
elif command -v micromamba >/dev/null; then
    unpack_with_libraries "${base[@]}"
    micromamba create -q -y -p "$PWD/root/opt/engine" --relocate-prefix /opt/engine --always-copy \
        --override-channels -c conda-forge "${conda[@]}" >/dev/null
    rm -rf root/opt/engine/{conda-meta,include,man,lib/*.a,share/{doc,man}}
else
    fail "This machine's packages lack $engine $version. Name a version that they have, or install micromamba to take it from conda-forge."
fi

if [ "$engine" = postgres ]; then
    mkdir locales
    unpack locales locales
    I18NPATH=$PWD/locales/usr/share/i18n localedef -i en_US -f UTF-8 "$PWD/root/usr/lib/locale/en_US.utf8"
fi
chmod -R a-s root
printf '%s\n' root:x:0:0::/:/bin/bash engine:x:999:999::/tmp:/bin/bash >root/etc/passwd
printf '%s\n' root:x:0: engine:x:999: >root/etc/group
cat >Dockerfile <<END
FROM scratch
COPY root /
ENV PATH=/opt/engine/bin:/usr/lib/postgresql/$version/bin:/usr/sbin:/usr/bin LANG=C.UTF-8
END
tar -cf context.tar Dockerfile root
