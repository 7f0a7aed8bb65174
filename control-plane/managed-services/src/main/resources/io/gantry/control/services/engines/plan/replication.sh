# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with supervisor.sh and the engine's scripts.
# What the replication of all databases has in common. The engine's scripts define count_standbys, fence and unfence.
# The checks are 2 seconds apart, and the primary drops a silent standby after 10.
max_isolated_checks=11
max_unprobed_checks=3

# The status of the instance shows this until the standby runs.
explain() {
    if [ "$1" != "$(content "$run/failure")" ]; then echo "$1" | tee "$run/failure"; fi
}

# A client that cancels a commit which waits for the standby is told that it succeeded, although a new primary lacks it.
# So a primary that is cut off is closed to its users. The standby can still connect.
watch_isolation() {
    local standbys text
    read_file "$run/probed"
    if [[ $synchronous = false || $text != "$last_probe" ]]; then
        unprobed_checks=0 last_probe=$text
    elif ((++unprobed_checks <= max_unprobed_checks)); then
        return
    fi
    if ((unprobed_checks == 0)) || {
        standbys=$(count_standbys 2>/dev/null) || return
        ((standbys > 0))
    }; then
        isolated_checks=0
        # The probe may have brought a new role.
        find_newest
        if [ -f "$run/fenced" ] && [ "$newest" = "$stamp" ]; then
            echo 'The primary accepts sessions again.'
            unfence
        fi
    elif ((++isolated_checks >= max_isolated_checks)); then
        if [ ! -f "$run/fenced" ]; then echo 'The primary reaches neither its standby nor the control plane, and ends its sessions.'; fi
        fence
    fi
}
