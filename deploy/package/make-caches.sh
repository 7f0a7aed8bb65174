#!/usr/bin/env bash
# Makes the JVM's class caches from the class lists that a run has left in DISTRIBUTION/classes:
# make-caches.sh JAVA_HOME DISTRIBUTION. A cache is valid only for this Java, these jars and their
# modification times. The processes that write the lists may still be running.
set -euo pipefail

java_home=$1 distribution=$2
lists=$distribution/classes

make_cache() {
    local kind=$1 jar=$2 cache=$distribution/$1.aot longest linking=()
    [ ! -f "$cache" ] || return 0
    # Of the nodes, the leader loads the most classes.
    longest=$(find "$lists" -name "$kind*.list" -printf '%s %p\n' | sort -rn | sed -n '1s/^[0-9]* //p')
    [ -n "$longest" ] || return 0
    # The last line may be incomplete.
    sed '$d' -- "$longest" >"$lists/$kind.input"
    # A JVM lists its resolved constants only when it exits. Without them, linked classes would lose
    # their cached lambdas.
    if grep -q '^@cp ' -- "$lists/$kind.input"; then linking=(-XX:+AOTClassLinking); fi
    "$java_home/bin/java" "@$distribution/jvm/$kind.args" -Xmx1g -XX:TieredStopAtLevel=1 \
        -Xshare:dump "${linking[@]}" "-XX:SharedClassListFile=$lists/$kind.input" \
        "-XX:SharedArchiveFile=$lists/$kind.aot" -jar "$distribution/lib/$jar.jar"
    mv -- "$lists/$kind.aot" "$cache"
}

exec 8<"$lists"
flock --nonblock 8 || exit 0
trap 'rm -rf -- "$lists"' EXIT
make_cache control-plane gantry &
node=$!
(make_cache launcher gantry; make_cache worker gantry-worker) &
status=0
wait "$!" || status=$?
wait "$node"
exit "$status"
