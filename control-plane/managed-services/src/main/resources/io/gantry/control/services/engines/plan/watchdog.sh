# shellcheck shell=bash disable=SC2154 # It shares its variables with supervisor.sh.
# Detects a disk or an engine that hangs. Both loops run beside the supervisor, and end with the engine.
max_idle_checks=6
max_idle_ticks=10
max_flush_seconds=15

uptime_seconds() {
    local text
    text=$(</proc/uptime)
    echo "${text%%.*}"
}

# An engine still answers from memory while its disk hangs.
watch_disk() {
    while true; do
        uptime_seconds >"$run/flushed"
        until sleep 5 && echo 1<>/data/heartbeat && sync /data/heartbeat; do :; done 2>/dev/null
    done
}

unflushed_seconds() {
    local flushed
    flushed=$(content "$run/flushed")
    if [[ $flushed =~ ^[0-9]+$ ]]; then echo $(($(uptime_seconds) - flushed)); else echo 0; fi
}

# Prints the CPU ticks and the disk bytes of the processes with these directories in /proc.
activity() {
    local process fields name value ticks=0 bytes=0
    for process; do
        read -ra fields <"$process/stat" && ticks=$((ticks + fields[13] + fields[14]))
        while read -r name value; do
            if [[ $name =~ ^(read|write)_bytes ]]; then bytes=$((bytes + value)); fi
        done <"$process/io"
    done 2>/dev/null
    echo "$ticks $bytes"
}

# Whether these processes neither compute, nor use the disk, nor wait for it, for 5 seconds.
are_idle() {
    local before after process
    read -ra before < <(activity "$@")
    sleep 5
    read -ra after < <(activity "$@")
    for process; do
        if grep -qs ') D ' /dev/null "$process"/task/*/stat; then return 1; fi
    done
    ((after[0] >= before[0] && after[0] - before[0] <= max_idle_ticks && after[1] == before[1] &&
        $(unflushed_seconds) <= max_flush_seconds))
}

is_stuck() {
    local processes
    if [ -f "$run/stopping" ]; then
        mapfile -t processes < <(grep -lsxF "$(content "/proc/$engine/comm")" /proc/[0-9]*/comm)
        if are_idle "${processes[@]%/comm}"; then return; fi
    fi
    ! answers &>/dev/null && are_idle "/proc/$engine"
}

# A crash recovery or a shutdown that makes progress may take any time. This counts checks rather
# than seconds, so that the pause of a machine is no hang.
watch_engine() {
    local checks=0
    while ((checks < max_idle_checks)); do
        if ! is_launching && is_stuck; then
            checks=$((checks + 1))
        else
            checks=0
            sleep 5
        fi
    done
    echo 'The engine hangs, and is killed.'
    kill -KILL "$engine"
}
