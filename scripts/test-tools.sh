# shellcheck shell=bash
# Installs the clients and servers that tests run. Source it from the repository's root, after machine.sh
# and console.sh.

export GANTRY_TEST_TOOLS=${GANTRY_TEST_TOOLS:-$HOME/.cache/gantry/test-tools}

# conda_install NAME ARGUMENT...: creates an environment from conda-forge, once.
conda_install() {
    local name=$1 target=$GANTRY_TEST_TOOLS/$1 log=$GANTRY_HOME/logs/$1.log
    shift
    if [ -d "$target/bin" ]; then return; fi
    if ! command -v micromamba >/dev/null; then
        setup_failed "Installing $name needs micromamba on the PATH."
        return
    fi
    printf 'Installing %s\n' "$name"
    if ! timeout 600 micromamba create -y -p "$target" -c conda-forge "$@" >"$log" 2>&1; then
        rm -rf -- "$target"
        tail -n 5 -- "$log" >&2
        setup_failed "Installing $name failed, see $log."
    fi
}

# install_node_modules NAME FROM TO: reinstalls the packages of a directory when its lock file has changed.
install_node_modules() {
    local name=$1 from=$2 to=$3 log=$GANTRY_HOME/logs/npm.log
    if cmp -s -- "$from/package-lock.json" "$to/package-lock.json"; then return; fi
    printf 'Installing %s\n' "$name"
    mkdir -p -- "$to"
    cp -- "$from/package.json" "$from/package-lock.json" "$to"
    if ! npm ci --prefix "$to" --ignore-scripts >"$log" 2>&1; then
        rm -f -- "$to/package-lock.json"
        setup_failed "Installing $name failed, see $log."
    fi
}

# Installs a current AWS CLI unless the machine's has the newest command that the tutorial uses.
install_aws_cli() {
    local target=$GANTRY_TEST_TOOLS/aws-cli
    if aws ecs continue-service-deployment --generate-cli-skeleton >/dev/null 2>&1; then return; fi
    conda_install aws-cli awscli
    # Only aws goes on the PATH: the environment's python3 would hide the machine's boto3.
    mkdir -p -- "$target.bin"
    ln -sf -- "$target/bin/aws" "$target.bin/aws"
    export PATH=$target.bin:$PATH
}

# Installs the container engine, and the programs that the build and all tests on an engine use.
install_engine() {
    require_engine
    require_commands curl:curl python3:python3 openssl:openssl
    if ! has_node; then
        conda_install nodejs-26 nodejs=26
        export PATH=$GANTRY_TEST_TOOLS/nodejs-26/bin:$PATH
    fi
}

install_boto3() {
    python3 -c 'import boto3' 2>/dev/null || install_packages python3-boto3
}

# Installs Chromium, and the console's development packages.
install_browser() {
    require_commands chromium:chromium
    if ! has_node || ! install_console_modules all; then
        setup_failed 'Checking the console needs Node.js 26 or later, npm, and the npm registry.'
    fi
}

install_javascript_sdk() {
    install_node_modules 'the SDK for JavaScript' e2e/src/test/clients e2e/target/clients
}

install_session_manager() {
    if command -v session-manager-plugin >/dev/null; then return; fi
    conda_install session-manager --no-deps aws-session-manager-plugin
    export PATH=$PATH:$GANTRY_TEST_TOOLS/session-manager/bin
}

install_cdk() {
    install_node_modules 'the CDK' examples/cdk "$GANTRY_TEST_TOOLS/cdk"
}

install_seaweedfs() {
    conda_install seaweedfs seaweedfs
    require_commands fusermount:fuse3
}

install_podman() {
    conda_install podman podman
}

install_proxy_peers() {
    require_commands haproxy:haproxy nginx:nginx
    /usr/bin/python3 -c 'import grpc' 2>/dev/null || install_packages python3-grpcio
}

# With SYSTEMD_OFFLINE, systemctl ignores the packages' requests to start their services.
install_ceph() {
    SYSTEMD_OFFLINE=1 require_commands ceph-mon:ceph-mon ceph-osd:ceph-osd rbd:ceph-common rbd-fuse:rbd-fuse \
        ceph-mds:ceph-mds ceph-fuse:ceph-fuse radosgw:radosgw
}

install_skopeo() {
    require_commands skopeo:skopeo
}

install_pebble() {
    require_commands pebble:pebble
}

install_ufw() {
    require_commands ufw:ufw
}

install_unbound() {
    SYSTEMD_OFFLINE=1 require_commands unbound:unbound
}

install_terraform5() {
    install_terraform 5.100.0
}

install_terraform6() {
    install_terraform 6.46.0
}

# Installs OpenTofu with one version of the AWS provider, where "tofu init -plugin-dir" finds it.
install_terraform() {
    local version=$1 name=terraform-${1%%.*} provider target
    conda_install "$name" opentofu "terraform-provider-aws=$version"
    if [ ! -d "$GANTRY_TEST_TOOLS/$name" ]; then
        echo 'The Terraform tests will fail without it.' >&2
        return
    fi
    provider=$(find "$GANTRY_TEST_TOOLS/$name" -name registry.opentofu.org -prune -o -type f -name 'terraform-provider-aws*' -perm -u+x -print -quit)
    target=$GANTRY_TEST_TOOLS/$name/plugins/registry.opentofu.org/hashicorp/aws/$version
    target=$target/linux_$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
    mkdir -p -- "$target"
    ln -f -- "$provider" "$target/terraform-provider-aws_v$version"
}

# Unpacks Docker from Debian unstable, once. apt gets its own state, so the machine's packages stay as they are.
install_current_docker() {
    local target=$GANTRY_TEST_TOOLS/docker log=$GANTRY_HOME/logs/docker.log work
    if [ -x "$target/usr/sbin/dockerd" ]; then return; fi
    printf 'Installing Docker from Debian unstable\n'
    mkdir -p -- "$GANTRY_TEST_TOOLS"
    work=$(mktemp -d -- "$target.XXXXXX")
    if unpack_unstable "$work" docker.io containerd >"$log" 2>&1; then
        rm -rf -- "$target"
        mv -- "$work/root" "$target"
        rm -rf -- "$work"
    else
        rm -rf -- "$work"
        tail -n 5 -- "$log" >&2
        setup_failed "Installing Docker from Debian unstable failed, see $log."
    fi
}

# unpack_unstable DIRECTORY PACKAGE...: unpacks the packages into DIRECTORY/root.
unpack_unstable() (
    local package options=(-q -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=-
        -o "Dir::State::Lists=$1/lists" -o "Dir::Cache=$1/cache" -o Acquire::Languages=none)
    cd -- "$1" && shift && mkdir -p lists/partial cache root || exit
    echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian unstable main' >sources.list
    apt-get "${options[@]}" update && apt-get "${options[@]}" download "${@/%//unstable}" || exit
    for package in ./*.deb; do dpkg -x "$package" root || exit; done
)

# Unpacks Debian's Prometheus, once. Installing the package would start a server.
install_prometheus() {
    local target=$GANTRY_TEST_TOOLS/prometheus log=$GANTRY_HOME/logs/prometheus.log
    if [ -x "$target/usr/bin/promtool" ]; then return; fi
    printf 'Installing Prometheus\n'
    mkdir -p -- "$target"
    if ! (
        cd -- "$target" && apt-get -q download prometheus || exit
        # Newer releases of Debian have promtool in a package of its own.
        if apt-cache show promtool; then apt-get -q download promtool || exit; fi
        for package in ./*.deb; do dpkg -x "$package" . && rm -- "$package" || exit; done
    ) >"$log" 2>&1; then
        tail -n 5 -- "$log" >&2
        setup_failed "Installing Prometheus failed, see $log."
    fi
}

# Unpacks Debian's PostgreSQL with its libraries, once, as the root of an image. Installing it would start a server.
install_postgresql() {
    local target=$GANTRY_TEST_TOOLS/postgresql log=$GANTRY_HOME/logs/postgresql.log
    if [ -d "$target" ]; then return; fi
    printf 'Installing PostgreSQL\n'
    mkdir -p -- "$target.new"
    if unpack_postgresql "$target.new" >"$log" 2>&1; then
        mv -- "$target.new" "$target"
    else
        tail -n 5 -- "$log" >&2
        setup_failed "Installing PostgreSQL failed, see $log."
    fi
}

unpack_postgresql() (
    local server package libraries
    cd -- "$1" && server=$(apt-cache depends postgresql | grep -om1 'postgresql-[0-9]\+') || exit
    # LLVM serves only the optional JIT.
    mapfile -t libraries < <(apt-cache depends --important "$server" "${server/-/-client-}" |
        grep -o 'Depends: z\?lib.*' | cut -d' ' -f2 | grep -v llvm | xargs apt-cache depends --important --recurse | grep '^z\?lib')
    apt-get -q download "$server" "${server/-/-client-}" tzdata "${libraries[@]}" || exit
    for package in ./*.deb; do dpkg -x "$package" . && rm -- "$package" || exit; done
    if [ -d usr/lib64 ] && [ ! -e lib64 ]; then ln -s usr/lib64 lib64; fi
    if [ ! -e lib ]; then ln -s usr/lib lib; fi
)

# Installs QEMU, and builds the machines' image again when its recipe has changed.
install_vm() {
    local target=$GANTRY_TEST_TOOLS/vm log=$GANTRY_HOME/logs/vm.log recipe
    require_commands qemu-system-x86_64:qemu-system-x86 qemu-img:qemu-utils mmdebstrap:mmdebstrap \
        ssh:openssh-client tcpdump:tcpdump
    recipe=$(cat scripts/build-vm-image.sh deploy/package/debian/control | sha256sum)
    if [ "$(cat -- "$target/recipe" 2>/dev/null)" = "$recipe" ]; then return; fi
    printf 'Building the image of the virtual machines\n'
    rm -rf --one-file-system -- "$target"
    if scripts/build-vm-image.sh "$target" >"$log" 2>&1; then
        printf '%s\n' "$recipe" >"$target/recipe"
    else
        tail -n 5 -- "$log" >&2
        setup_failed "Building the image failed, see $log."
    fi
}

# Builds the releases that UpgradeIT starts from, once.
install_old_release() {
    local release target log
    for release in 0.1.0 0.2.0 0.3.0 0.4.0; do
        target=$GANTRY_TEST_TOOLS/release-$release
        log=$GANTRY_HOME/logs/release-$release.log
        if [ -x "$target/gantry" ]; then continue; fi
        printf 'Building release %s\n' "$release"
        if ! scripts/build-old-release.sh "$release" "$target" >"$log" 2>&1; then
            tail -n 5 -- "$log" >&2
            setup_failed "Building release $release failed, see $log."
        fi
    done
}

# Lambda's client for Node.js is compiled for its image.
install_compilers() {
    require_commands cmake:cmake g++:g++ make:make xz:xz-utils
}
