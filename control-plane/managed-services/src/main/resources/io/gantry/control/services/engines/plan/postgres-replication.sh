# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with postgres.sh and supervisor.sh.
# Makes a member a standby and keeps it one, and fences a primary that is cut off.
max_stalled_seconds=60
max_rewind_attempts=3

# The condition on pg_stat_replication that excludes logical replication and base backups.
is_standby="usename = 'rdsadmin' AND application_name = :'standby'"

primary_connection() {
    echo "host=$primary_address port=$port user=rdsadmin passfile=$run/pgpass sslmode=require"
}

# A standby that may be promoted never changes its data.
await_primary() {
    until [ "$synchronous" = false ] && [ -n "$primary_address" ] && sql "$primary_address" -c 'SELECT pg_current_wal_lsn()' -c CHECKPOINT &>/dev/null; do
        explain 'It waits for the primary.'
        sleep 1
    done
}

# Changes with any write to the data. A power cut can lose the files' times, so a boot changes it too.
data_fingerprint() {
    { ls -lAR --full-time "$PGDATA" && cat /proc/sys/kernel/random/boot_id; } | sha256sum
}

# The marker /data/incomplete says that the data is unusable, unless a rewind ended before its first write.
has_usable_data() {
    if [ -s /data/incomplete ] && [ "$(content /data/incomplete)" = "$(data_fingerprint)" ]; then
        rm /data/incomplete && sync /data
    fi
    [ -d "$PGDATA" ] && [ ! -f /data/incomplete ]
}

# Whether the volume has complete data, of a primary or a standby. It changes nothing.
has_data() {
    [ -d /data/copy ] || { [ -d "$PGDATA" ] && { [ ! -f /data/incomplete ] ||
        { [ -s /data/incomplete ] && [ "$(content /data/incomplete)" = "$(data_fingerprint)" ]; }; }; }
}

# Prints the directory in /proc of the process that receives the WAL.
find_receiver() {
    local process title
    for process in /proc/[0-9]*; do
        if read -r -d '' title <"$process/cmdline" && [[ $title == 'postgres: walreceiver'* ]]; then echo "$process"; fi
    done
}

# A primary that crashes or stops ends the receiver. So the costly pg_isready is needed only once for each receiver.
reaches_primary() {
    local found=$receiver
    if [ ! -d "$found" ]; then found=$(find_receiver); fi
    read -r -t 2 < <(accepts_connections "$primary_address" &&
        { [ -d "$receiver" ] || pg_isready -q -t 2 -h "$primary_address" -p "$port"; } && echo) && receiver=$found && return
    kill $!
    receiver=
    return 1
}

# pg_rewind overlooks the WAL that an interrupted crash recovery has not replayed.
rewind() {
    explain 'It discards what the new primary never received.'
    postgres --single template1 </dev/null >/dev/null && data_fingerprint | store /data/incomplete &&
        pg_rewind -D "$PGDATA" --source-server "$(primary_connection) tcp_user_timeout=30000" --no-sync &&
        touch "$PGDATA/standby.signal" && sync -f /data && rm /data/incomplete && sync /data
}

has_room_for_copy() {
    local needed
    needed=$(sql "$primary_address" -c 'SELECT (sum(pg_database_size(oid)) * 1.05 + 64 * 2 ^ 20)::bigint FROM pg_database') || return
    if ((needed > $(free_bytes))); then
        explain "Its volume lacks room for a new copy of $((needed >> 20)) MiB beside its old data. Allocate more storage, or turn MultiAZ off and on to discard that data."
        return 1
    fi
}

# Only a complete copy is named /data/copy.
copy_primary() {
    if [ -d "$PGDATA" ]; then has_room_for_copy || return; fi
    explain 'It copies the data of the primary.'
    pg_basebackup -D /data/new -d "$(primary_connection) tcp_user_timeout=30000" --checkpoint=fast --no-sync && copy_unarchived_wal &&
        touch /data/new/standby.signal && sync -f /data && mv /data/new /data/copy && sync /data && return
    explain 'The copy of the primary has failed, and is tried again; see the log.'
    rm -rf /data/new
    return 1
}

# Continues after an interruption at any point.
install_copy() {
    if [ -d /data/copy ]; then
        store /data/incomplete </dev/null && rm -rf "$PGDATA" && rm /data/incomplete && mv /data/copy "$PGDATA" && sync /data || exit 3
    fi
}

# Rewinds a former primary, or else copies the new one. Usable data stays until the copy is complete.
follow_primary() {
    local attempts=0
    rm -rf "$PGDATA/pg_replslot/$archive_slot"
    if [ -f "$run/outdated" ] && rm "$run/outdated" && [ "$synchronous" = false ]; then
        # A standby has nothing that the primary lacks, so without room for two copies its data goes first.
        await_primary
        if has_room_for_copy; then copy_primary && install_copy; else store /data/incomplete </dev/null; fi
    fi
    until has_usable_data && [ -f "$PGDATA/standby.signal" ]; do
        await_primary
        if ! has_usable_data; then
            rm -rf "$PGDATA" && rm -f /data/incomplete
        elif ((attempts++ < max_rewind_attempts)); then
            # It changes the data in place, so a stop waits for it.
            touch "$run/uninterruptible"
            [ -f "$run/stopping" ] || rewind || has_usable_data
            rm "$run/uninterruptible"
            [ -f "$PGDATA/standby.signal" ] || sleep 2
            continue
        fi
        if copy_primary; then install_copy; else attempts=0 && sleep 10; fi
    done
}

# A standby that is behind and makes no progress either hangs, or needs WAL that the primary lacks.
# It is restarted, and then copied again, but never while it could be promoted.
watch_standby() {
    local progress='' sent
    if [ "$synchronous" = true ] || [ -z "$primary_address" ]; then
        last_progress='' was_restarted=''
    elif ((SECONDS >= ${next_watch:-0})); then
        next_watch=$((SECONDS + max_stalled_seconds))
        # The supervisor takes no new role while it waits here.
        if sent=$(PGCONNECT_TIMEOUT=2 time_limit=60 sql "$primary_address" -v "standby=$standby_name" 2>/dev/null <<<"SELECT max(flush_lsn),
            bool_or(flush_lsn >= pg_current_wal_flush_lsn()) FROM pg_stat_replication WHERE $is_standby") && [[ $sent != *t ]]; then
            progress=$sent$(cksum "$PGDATA/global/pg_control")
        fi
        if [ -z "$progress" ] || [ "$progress" != "$last_progress" ] || is_working RD; then
            last_progress=$progress
        else
            if [ -n "$was_restarted" ]; then touch "$run/outdated"; fi
            stop_engine
            last_progress='' was_restarted=true next_watch=0
        fi
    fi
}

# A standby serves reads only with limits that are no lower than those of the WAL that it replays.
hot_standby_options() {
    local each needed
    printf '%s\n' --hot_standby=on --hot_standby_feedback=on
    for each in max_connections max_worker_processes max_wal_senders max_prepared_xacts=max_prepared_transactions max_locks_per_xact=max_locks_per_transaction; do
        needed=$(LC_ALL=C pg_controldata | grep "^${each%=*} setting:" | tr -cd 0-9)
        if ((needed > $(postgres -C "${each#*=}"))); then echo "--${each#*=}=$needed"; fi
    done
}

# Its replay pauses when the primary has raised one of those limits.
watch_replay() {
    if [ "$serves_reads" = true ] && ((SECONDS >= ${next_replay_check:-0})); then
        next_replay_check=$((SECONDS + 10))
        if [ "$(sql "$run" -c 'SELECT pg_is_wal_replay_paused()' 2>/dev/null)" = t ]; then stop_engine; fi
    fi
}

count_standbys() {
    sql "$run" -v "standby=$standby_name" <<<"SELECT count(*) FROM pg_stat_replication WHERE $is_standby"
}

# Prints how many there were. A session that is terminated gets no answer.
end_sessions() {
    sql "$run" <<<"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename <> 'rdsadmin' AND client_port IS NOT NULL"
}

fence() {
    if [ ! -f "$run/fenced" ]; then touch "$run/fenced" && write_access_rules && kill -HUP "$engine"; fi
    end_sessions >/dev/null
}

unfence() {
    rm "$run/fenced" && write_access_rules && kill -HUP "$engine"
}

# Commits wait for the standby only once the checkpointer has read the setting. The standby has all
# acknowledged commits when it has flushed the position after that.
mark_position() {
    [ "$(sql "$run" -c 'SHOW synchronous_standby_names')" = "$standby_name" ] &&
        sql "$run" -c CHECKPOINT -c CHECKPOINT -c 'SELECT pg_current_wal_flush_lsn()' >"$run/position"
}
