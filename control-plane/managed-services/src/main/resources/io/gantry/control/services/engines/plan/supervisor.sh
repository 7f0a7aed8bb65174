# shellcheck shell=bash disable=SC2154 # The desired state and the engine's script set the variables.
# Runs an engine in its container. The engine's scripts, watchdog.sh and probe.sh precede this one. The engine's define
# process_name, accepts_parameters, write_configuration, launch, configure, answers and report, and may define maintain,
# has_data, before_stop, and open_session with print_end.
# What runs every few seconds uses builtins, because processes are most of the cost.
#
# usage: supervise      is process 1, and applies the desired state with the highest stamp
#        probe [STAMP]  stores the desired state on its standard input, if it has a stamp; prints a report
set -o pipefail
shopt -s nullglob
umask 077
run=/tmp/gantry
accepted=/data/accepted.$GANTRY_SERVER
max_uninterruptible_seconds=300

# Replaces a file with the standard input, atomically and durably.
store() {
    cat >"$1.new" && sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"
}

content() {
    if [ -f "$1" ]; then printf '%s' "$(<"$1")"; fi
}

# Sets the variable text, which is empty if the file is missing.
read_file() {
    text=
    if [ -f "$1" ]; then read -r -d '' text <"$1" || true; fi
}

pause() {
    read -r -t "$1" <>"$run/idle" || true
}

wake_supervisor() {
    if [ -p "$run/wake" ]; then echo 1<>"$run/wake"; fi
}

fail() {
    echo "$1" | tee "$run/failure" >&2
    exit 3
}

# A desired state is run as a script, so it is read-only, unlike any file that an engine can be made to write.
find_newest() {
    local file
    newest=
    for file in "$run"/desired/*; do
        if [ -f "$file" ] && [ ! -w "$file" ]; then newest=${file##*/}; fi
    done
}

load_newest() {
    # shellcheck source=/dev/null
    source "$run/desired/$newest"
}

# require_data COMMAND...: the command fills /data/new, but only for a server that never had data.
require_data() {
    if [ -d /data/db ]; then return; fi
    if [ "$initialize" != true ]; then fail 'The volume has no data. Restore a snapshot.'; fi
    rm -rf /data/new && mkdir /data/new && "$@" && sync -f /data && mv /data/new /data/db && sync /data || exit 3
}

# The engine keeps the last parameters that it accepted.
prepare() {
    local complaint
    printf '%s' "$authority" >"$run/authority.crt"
    printf '%s' "$certificate" >"$run/server.crt"
    printf '%s' "$private_key" >"$run/server.key"
    if [ ! -f "$run/rejection" ] && [ "$parameters" != "$(content /data/parameters)" ]; then
        if complaint=$(accepts_parameters 2>&1); then
            printf '%s' "$parameters" | store /data/parameters
        else
            echo "The engine rejects the parameters: ${complaint//$'\n'/ }" >"$run/rejection"
        fi
    fi
    write_configuration "$(content /data/parameters)" >"$run/engine.new" && mv "$run/engine.new" "$run/engine.conf"
}

# Some values fail only when they are used. Goes back to those with which the engine last started.
revert_parameters() {
    echo "The engine rejects the parameters: $1" >"$run/rejection"
    content /data/parameters.started | store /data/parameters
    prepared=
}

free_bytes() {
    local product
    product=$(stat -f -c '%a * %S' /data) && echo $((product))
}

is_launching() {
    local text
    read_file "/proc/$engine/comm"
    [ "$text" = bash ]
}

stop_engine() {
    local deadline=$((SECONDS + max_uninterruptible_seconds))
    if [ -z "$engine" ]; then return; fi
    rm -f "$run/configured"
    touch "$run/stopping"
    while [ -f "$run/uninterruptible" ] && is_launching && ((SECONDS < deadline)); do sleep 0.2; done
    if ! is_launching && declare -F before_stop >/dev/null; then before_stop; fi
    if ! is_launching && kill "-$stop_signal" "$engine" 2>/dev/null; then
        # A signal interrupts wait.
        while kill -0 "$engine" 2>/dev/null; do wait "$engine"; done
    fi
    # Nothing of it may still use the data when the next one starts.
    if [ $$ = 1 ]; then kill -KILL -1 2>/dev/null; fi
    wait 2>/dev/null
    rm -f "$run"/{stopping,uninterruptible}
    engine=
}

# A primary that was replaced stops before anything could release its waiting commits.
accept() {
    local old_role=$role old_start=$start file
    if [[ $newest < $(content "$accepted") ]]; then return; fi
    if [ "$newest" != "$(content "$accepted")" ]; then echo "$newest" | store "$accepted" || return; fi
    load_newest
    if [[ $start != "$old_start" || $old_role/$role == primary/standby ]] ||
        { [ "$old_role" = standby ] && is_launching; }; then
        stop_engine
    fi
    if [ "$old_role" = standby ]; then rm -f "$run/failure"; fi
    stamp=$newest prepared=
    rm -f "$run/configured" "$run/rejection"
    for file in "$run"/desired/*; do
        if [[ ${file##*/} < $stamp ]]; then rm -f "$file"; fi
    done
}

reconcile() {
    if [ -n "$engine" ] && ! kill -0 "$engine" 2>/dev/null; then
        wait "$engine"
        if [ $? = 1 ] && [ -n "$starting" ] && [ "$(content /data/parameters)" != "$(content /data/parameters.started)" ]; then
            revert_parameters 'it did not start with them; see its log.'
        fi
        stop_engine
        echo 'The engine has exited and is restarted; see its log.' | tee "$run/problem"
        sleep 1
    fi
    if [ -z "$prepared" ]; then prepare && prepared=true || return; fi
    if [ -z "$engine" ]; then
        content /data/parameters >"$run/started"
        watch_disk &
        launch &
        engine=$! starting=true
        watch_engine &
    elif [ ! -f "$run/configured" ] && configure; then
        if [ -n "$starting" ] && [ ! -f "$run/rejection" ]; then store /data/parameters.started <"$run/started"; fi
        starting=
        rm -f "$run/failure" "$run/problem"
        echo "$stamp" >"$run/configured"
    elif declare -F maintain >/dev/null; then
        maintain
    fi
}

supervise() {
    local engine='' stamp='' prepared='' role='' start='' starting='' stopping='' wake
    rm -f "$run"/{commits,configured,flushed,idle,stopping,uninterruptible,wake}
    mkfifo "$run"/{idle,wake}
    exec {wake}<>"$run/wake"
    # The timeout of read would abort a trap that takes time.
    trap 'stopping=true; wake_supervisor' TERM INT
    while [ -z "$stopping" ]; do
        find_newest
        if [[ $newest > $stamp ]]; then accept; fi
        if [ -n "$stamp" ]; then reconcile; fi
        if [ -f "$run/configured" ]; then read -r -t 2 -u $wake; else read -r -t 0.3 -u $wake; fi
    done
    stop_engine
}

[ -d "$run/desired" ] || mkdir -p "$run/desired"
"$@"
