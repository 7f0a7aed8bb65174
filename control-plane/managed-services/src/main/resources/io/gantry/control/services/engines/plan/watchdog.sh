# shellcheck shell=bash disable=SC2154 # It shares its variables with supervisor.sh.
# Detects a disk or an engine that hangs. Both loops run beside the supervisor, and end with the engine.
max_idle_checks=5
max_idle_ticks=10
max_flush_seconds=25

# Sets the variable uptime, in seconds.
read_uptime() {
    IFS=. read -r uptime _ </proc/uptime
}

# An engine still answers from memory while its disk hangs.
watch_disk() {
    while true; do
        read_uptime
        # Truncating the file would make the container's disk write it at once.
        echo "$uptime" 1<>"$run/flushed"
        until pause 15 && echo 1<>/data/heartbeat && sync /data/heartbeat; do :; done 2>/dev/null
    done
}

# Sets the variables unflushed, in seconds, and uptime.
read_unflushed() {
    local text
    read_file "$run/flushed"
    read_uptime
    if [[ $text =~ ^[0-9]+$ ]]; then unflushed=$((uptime - text)); else unflushed=0; fi
}

# is_working STATES: whether the engine, or a process of the caller's session, has a thread in one of these states.
# R computes or waits for a CPU, and D waits for a disk. Never while one of them is stopped.
is_working() {
    local process thread own fields name state states=''
    read -ra own </proc/self/stat
    for process in /proc/[0-9]*; do
        read -ra fields <"$process/stat" || continue
        name=${fields[1]}
        if [[ $name = "($process_name)" || (${fields[5]} = "${own[5]}" && ${fields[0]} != "${own[0]}") ]]; then
            for thread in "$process"/task/*/stat; do
                read -r state <"$thread" && state=${state##*) } && states+=${state:0:1}
            done
        fi
    done 2>/dev/null
    [[ $states != *T* && $states == *[$1]* ]]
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
    local before after process unflushed
    read -ra before < <(activity "$@")
    pause 5
    read -ra after < <(activity "$@")
    for process; do
        if grep -qs ') D ' /dev/null "$process"/task/*/stat; then return 1; fi
    done
    read_unflushed
    ((after[0] >= before[0] && after[0] - before[0] <= max_idle_ticks && after[1] == before[1] &&
        unflushed <= max_flush_seconds))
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
            # An engine that gets hardly any CPU looks idle.
            if ! is_working R; then checks=$((checks + 1)); fi
        else
            checks=0
            pause 30
        fi
    done
    echo 'The engine hangs, and is killed.'
    kill -KILL "$engine"
}
