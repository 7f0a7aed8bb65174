#!/usr/bin/env bash
# Lets a distribution live shortly and keeps what its JVMs have learned, which lets later ones start
# in half the time: train.sh JAVA_HOME DISTRIBUTION SCRATCH. What the JVMs have learned holds for
# exactly this Java, these jars and their times.
set -euo pipefail

java_home=$1 distribution=$2 scratch=$3
port=$((20000 + RANDOM % 1000 * 10))
java=("$java_home/bin/java" "@$distribution/jvm/launcher.args")
status=0

export GANTRY_HOME=$scratch GANTRY_TRAINING=yes
echo 'now: an installation to learn from starts'
"${java[@]}" "-XX:AOTCacheOutput=$distribution/launcher.aot.new" -jar "$distribution/lib/gantry.jar" \
    quickstart --nodes 3 --workers 1 --port "$port" --engine "${GANTRY_TRAINING_ENGINE:-auto}" ||
    status=$?
if [ "$status" -ne 0 ]; then
    # Nobody can look later: the installation is removed below.
    "${java[@]}" -jar "$distribution/lib/gantry.jar" status || true
    "${java[@]}" -jar "$distribution/lib/gantry.jar" logs || true
fi
echo 'now: it ends, and what its programs have loaded is kept'
# The node that learns leads others, and is led by one. Whoever leads already refuses to.
for leader in n2 n1; do
    "${java[@]}" -jar "$distribution/lib/gantry.jar" transfer-leadership "$leader" || true
done
"${java[@]}" -jar "$distribution/lib/gantry.jar" down --wipe || status=$?

for kind in launcher control-plane worker; do
    if [ -f "$distribution/$kind.aot.new" ]; then
        mv -- "$distribution/$kind.aot.new" "$distribution/$kind.aot"
    fi
done
rm -rf -- "$scratch" "$distribution"/*.aot.new "$distribution"/*.config
[ "$status" -ne 0 ] || echo 'now: prepared'
exit "$status"
