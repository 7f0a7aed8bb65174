#!/usr/bin/env bash
# Runs a short-lived installation and makes class caches of what it loaded, which halve the startup
# time: train.sh JAVA_HOME DISTRIBUTION SCRATCH.
set -euo pipefail

java_home=$1 distribution=$2 scratch=$3
lists=$distribution/classes
port=$((20000 + RANDOM % 1000 * 10))
status=0

gantry() {
    "$java_home/bin/java" "@$distribution/jvm/launcher.args" "${options[@]}" \
        -jar "$distribution/lib/gantry.jar" "$@"
}

export GANTRY_HOME=$scratch
mkdir -p -- "$lists"
trap 'options=(); gantry down --wipe; rm -rf -- "$scratch" "$lists"; exit 1' HUP INT TERM
echo 'now: running an installation to see which classes it loads'
options=("-Dgantry.class-lists=$lists" "-XX:DumpLoadedClassList=$lists/launcher.list")
gantry quickstart --nodes 3 --workers 1 --port "$port" --engine "${GANTRY_TRAINING_ENGINE:-auto}" ||
    status=$?
options=()
if [ "$status" -ne 0 ]; then
    # The installation is removed below.
    gantry status || true
    gantry logs || true
fi
# So that one node has been both leader and follower. The current leader rejects the call.
for leader in n2 n1; do
    gantry transfer-leadership "$leader" || true
done
gantry down --wipe || status=$?
rm -rf -- "$scratch"
if [ "$status" -ne 0 ]; then
    rm -rf -- "$lists"
    exit "$status"
fi
echo 'now: writing the class caches'
"$(dirname -- "${BASH_SOURCE[0]}")/make-caches.sh" "$java_home" "$distribution"
