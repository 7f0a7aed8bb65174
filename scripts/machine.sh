# shellcheck shell=bash
# Installs Debian packages and starts Docker for tests and benchmarks. Source it with GANTRY_HOME set.

dockerd_pid=''
logs=$GANTRY_HOME/logs

# Reports a failed step of the set-up: fatal in CI, a warning elsewhere.
setup_failed() {
    printf '%s\n' "$1" >&2
    if [ -n "${CI:-}" ]; then exit 1; fi
    printf 'Going on without it.\n' >&2
}

engine_answers() {
    command -v docker >/dev/null && docker version >/dev/null 2>&1
}

# Takes COMMAND:PACKAGE pairs, and installs the packages whose commands are missing.
require_commands() {
    local pair missing=()
    for pair in "$@"; do
        command -v "${pair%%:*}" >/dev/null || missing+=("${pair#*:}")
    done
    if [ "${#missing[@]}" -gt 0 ]; then install_packages "${missing[@]}"; fi
}

install_packages() {
    if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
        setup_failed "This needs $*. On Debian or Ubuntu, as root: apt-get install $*"
        return
    fi
    printf 'Installing %s\n' "$*"
    mkdir -p -- "$logs"
    if ! { apt-get -q update && DEBIAN_FRONTEND=noninteractive \
        apt-get -q -y install --no-install-recommends "$@"; } >"$logs/apt.log" 2>&1; then
        tail -n 5 -- "$logs/apt.log" >&2
        setup_failed "Installing $* failed, see $logs/apt.log."
    fi
}

require_engine() {
    engine_answers || require_commands dockerd:docker.io
    require_commands busybox:busybox-static ip:iproute2 nft:nftables conntrack:conntrack iptables:iptables
    require_commands keepalived:keepalived dig:dnsutils
    require_commands restic:restic mkfs.ext4:e2fsprogs mkfs.xfs:xfsprogs
    require_commands bindfs:bindfs fusermount:fuse3
}

stop_dockerd() {
    if [ -n "$dockerd_pid" ]; then
        kill "$dockerd_pid" 2>/dev/null || true
        wait "$dockerd_pid" 2>/dev/null || true
        dockerd_pid=''
    fi
}

# Starts dockerd, unless an engine answers, and stops it when the script ends.
start_dockerd() {
    if engine_answers; then return; fi
    if [ "$(id -u)" -ne 0 ] || ! command -v dockerd >/dev/null; then
        setup_failed 'No container engine answers, and only root can start one.'
        return
    fi
    trap stop_dockerd EXIT
    trap 'exit 143' TERM
    trap 'exit 130' INT
    mkdir -p -- "$logs"
    printf 'Starting dockerd; its log is %s\n' "$logs/dockerd.log"
    # In its own session, so that containers can still be removed after Ctrl-C.
    setsid dockerd >"$logs/dockerd.log" 2>&1 &
    dockerd_pid=$!
    for _ in $(seq 200); do
        if engine_answers; then return; fi
        kill -0 "$dockerd_pid" 2>/dev/null || break
        sleep 0.3
    done
    stop_dockerd
    tail -n 5 -- "$logs/dockerd.log" >&2
    setup_failed 'dockerd did not start.'
}

# Installs what a benchmark needs or compares with.
prepare_bench() {
    case ${1:-} in
        raft)
            require_commands etcd:etcd-server
            ;;
        failover)
            require_commands etcd:etcd-server strace:strace
            require_engine
            ;;
        autoscale | database | function | queue | snapshot | stack | start)
            require_engine
            start_dockerd
            ;;
        footprint)
            if [[ " $* " == *' --engine'[\ =]'process '* ]]; then return; fi
            require_engine
            start_dockerd
            ;;
        scale)
            if [[ " $* " != *' --fargate'[\ =]* ]]; then return; fi
            require_commands ip:iproute2 nft:nftables conntrack:conntrack iptables:iptables
            ;;
        logs)
            require_commands jq:jq
            ;;
        registry)
            require_commands skopeo:skopeo
            ;;
        proxy)
            require_commands haproxy:haproxy wrk:wrk openssl:openssl
            ;;
        deploy)
            require_commands haproxy:haproxy nft:nftables
            require_engine
            start_dockerd
            ;;
        network)
            require_commands iperf3:iperf3
            require_engine
            start_dockerd
            ;;
    esac
}
