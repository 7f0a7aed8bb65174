#!/bin/bash
# An example of a machine-script: powers spare servers on and off.
# See docs/workloads/cluster-autoscaling.md for the contract.
#
# POOL has a line "HOST MAC" for each server. Each has Gantry installed and accepts root's SSH key.
# STATE records which instance has which server. Under systemd, a node can write only below
# /var/lib/gantry/control-plane. With several nodes, mount one shared directory at STATE on each.
set -euo pipefail

POOL=${POOL:-/etc/gantry/pool}
STATE=${STATE:-/var/lib/gantry/control-plane/pool}
action=$1
instance=$2

# Prints the server of this instance, if it has one.
assigned() {
    find "$STATE" -type l -lname "$instance" -printf '%f\n'
}

# Creating a link is atomic, so two instances never get the same server.
assign() {
    local host
    while read -r host _ || [[ -n $host ]]; do
        if [[ -n $host && $host != \#* ]] && ln -sT "$instance" "$STATE/$host" 2>/dev/null; then
            return
        fi
    done < <(tr -d '\r' <"$POOL")
    echo "All servers in $POOL are in use." >&2
    exit 1
}

remote() {
    ssh -o BatchMode=yes -o ConnectTimeout=5 "root@$host" bash -es
}

if ! mkdir -p "$STATE" || [[ ! -w $STATE ]]; then
    echo "Cannot write to $STATE." >&2
    exit 1
fi
case $action in
launch)
    read -r token
    [[ -n $(assigned) ]] || assign
    host=$(assigned)
    wakeonlan "$(tr -d '\r' <"$POOL" | awk -v host="$host" '$1 == host { print $2 }')"
    until remote <<<true; do sleep 5; done
    printf 'gantry join %q --token %q --name %q\n' "$MACHINE_NODES" "$token" "$instance" | remote
    ;;
terminate)
    host=$(assigned)
    [[ -n $host ]] || exit 0
    # The next instance on this server joins as a new worker.
    remote <<'REMOTE' || echo "$host did not answer, and is taken to be off." >&2
systemctl disable --now gantry-worker || true
rm -rf /etc/gantry/worker.yaml /var/lib/gantry/worker
shutdown --poweroff +0
REMOTE
    rm "$STATE/$host"
    ;;
*)
    echo "usage: $0 launch|terminate INSTANCE" >&2
    exit 2
    ;;
esac
