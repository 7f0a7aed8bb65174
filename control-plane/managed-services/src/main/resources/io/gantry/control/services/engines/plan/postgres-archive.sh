# shellcheck shell=bash disable=SC2154 # It shares its variables with postgres.sh and supervisor.sh.
# Hands the WAL to the leader, which archives it, and takes archived WAL from the leader for a recovery.
archive_slot=rds_archive

load_desired_state() {
    find_newest && [ -n "$newest" ] && load_newest
}

# A slot keeps the WAL that is not archived yet, up to a fifth of the volume.
limit_wal() {
    drop_slot "restart_lsn IS NULL OR pg_current_wal_lsn() - restart_lsn > $((size_gib * 200 << 20))"
}

drop_slot() {
    sql "$run" -c "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '$archive_slot' AND ($1)" >/dev/null
}

reserve_wal() {
    limit_wal && { [ -d "$PGDATA/pg_replslot/$archive_slot" ] ||
        sql "$run" -c "SELECT pg_create_physical_replication_slot('$archive_slot', true)" >/dev/null; }
}

release_wal() {
    load_desired_state && drop_slot true
}

# Commits a transaction, at which a recovery to any earlier time can stop. Prints its timeline, the position after it,
# a time before it, and the snapshot that the engine shows for as long as no other transaction has ended since that time.
commit_marker() {
    sql "$run" -F ' ' <<'END'
BEGIN;
SELECT pg_snapshot_xmin(pg_current_snapshot()) AS oldest \gset
SELECT ceil(extract(epoch FROM clock_timestamp()) * 1000)::bigint AS millis \gset
SELECT pg_current_xact_id() AS xid, pg_logical_emit_message(true, 'rds', '') AS flushes, pg_sleep(0.002) AS passes \gset
COMMIT;
SELECT left(pg_walfile_name(lsn), 8), lsn, :millis, CASE :xid WHEN :oldest THEN format('%1$s:%1$s:', :xid + 1) ELSE 'none' END
FROM pg_current_wal_flush_lsn() lsn;
END
}

# mark_wal MILLIS: prints a marker that is not older than that, the time up to which it follows all commits, and the
# history of its timeline. An idle engine keeps its last marker.
mark_wal() {
    local timeline='' lsn='' millis=0 idle='' through snapshot current rows reserved
    load_desired_state && query "SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint;
        SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8), pg_current_snapshot(), (SELECT pg_current_wal_lsn() - restart_lsn < 2 ^ 26
        FROM pg_replication_slots WHERE slot_name = '$archive_slot');" || return
    read -r -d '' through current snapshot reserved <<<"$rows"
    # A slot that keeps less than 64 MiB is below any limit.
    if [ "$reserved" != t ]; then reserve_wal || return; fi
    if [ -f "$run/marker" ]; then read -r timeline lsn millis idle <"$run/marker"; fi
    if [ "$current $snapshot" != "$timeline $idle" ] || ((millis < $1)); then
        commit_marker >"$run/marker.$$" && mv "$run/marker.$$" "$run/marker" && read -r timeline lsn millis idle <"$run/marker" || return
        through=$millis
    fi
    echo "$timeline $lsn $millis $through"
    if [ "$timeline" != 00000001 ]; then cut -sf 1,2 "$PGDATA/pg_wal/$timeline.history"; fi
}

# Precedes the last round before a stop. The supervisor undoes it if the server is to run on after all.
close_to_users() {
    local pid
    read_uptime
    load_desired_state && echo "$uptime" >"$run/closed" && write_access_rules && read -r pid <"$PGDATA/postmaster.pid" && kill -HUP "$pid" || return
    for _ in {1..50}; do
        sleep 0.1
        if [ "$(end_sessions)" = 0 ]; then return; fi
    done
}

# Only a server that is to run is probed.
watch_closure() {
    local text closed_at
    read_file "$run/closed"
    closed_at=$text
    read_file "$run/probed"
    if [[ -n $closed_at && $text -gt $((closed_at + 5)) ]]; then rm "$run/closed" && write_access_rules && kill -HUP "$engine"; fi
}

# read_wal FILE OFFSET LENGTH LSN: prints nothing if the file is gone. The WAL before LSN is no longer needed.
read_wal() {
    local file=$PGDATA/pg_wal/$1
    load_desired_state && sql "$run" >/dev/null -c \
        "SELECT pg_replication_slot_advance(slot_name, '$4') FROM pg_replication_slots WHERE slot_name = '$archive_slot' AND restart_lsn < '$4'" || return
    # A file that is recycled meanwhile gets another name before it is overwritten.
    [ ! -f "$file" ] || { dd "if=$file" "skip=$2" "count=$3" bs=1M iflag=skip_bytes,count_bytes status=none && [ -f "$file" ]; }
} 2>/dev/null

# A base backup begins with a new file. Without the ones before it, a failover would leave a gap in the archive.
# It takes about as many as a standby keeps.
copy_unarchived_wal() {
    local files=(/data/new/pg_wal/????????????????????????) name copy=/data/new/wal.partial
    for name in $(sql "$primary_address" -c "SELECT name FROM pg_ls_waldir(), pg_replication_slots
        WHERE slot_name = '$archive_slot' AND name ~ '^[0-9A-F]{24}$' AND right(name, 16) COLLATE \"C\" < '${files[0]: -16}'
        AND right(name, 16) COLLATE \"C\" >= right(pg_walfile_name(restart_lsn), 16) ORDER BY name DESC LIMIT $((size_gib * 3))"); do
        # The binary format has 25 bytes before the value.
        sql "$primary_address" -c "COPY (SELECT pg_read_binary_file('pg_wal/$name')) TO STDOUT (FORMAT binary)" | tail -c +26 >$copy &&
            truncate -s 16M $copy && mv $copy "/data/new/pg_wal/$name"
    done
    rm -f $copy
}

has_begun_recovery() {
    [ -f "/data/recovery.$GANTRY_SERVER" ]
}

recovery_configuration() {
    if [ -n "$target_time" ] && [ "$role" = primary ] && { ! has_begun_recovery || [ -f "$PGDATA/recovery.signal" ]; }; then
        cat <<END
restore_command = 'bash -c ''eval "\$GANTRY_SCRIPT"'' engine await_wal %f %p'
recovery_target_time = '$target_time'
recovery_target_timeline = $target_timeline
recovery_target_action = promote
END
    fi
}

# The engine removes its signal file when it has reached the target. Until then it serves nothing.
prepare_recovery() {
    if [ -n "$target_time" ] && ! has_begun_recovery; then
        rm -rf "$PGDATA"/standby.signal "$PGDATA"/pg_replslot/* && store "$PGDATA/recovery.signal" </dev/null &&
            store "/data/recovery.$GANTRY_SERVER" </dev/null || return
    fi
    if [ -f "$PGDATA/recovery.signal" ]; then
        if [ -f "$run/wanted" ]; then explain "The WAL was not replayed up to $target_time; see the log."; fi
        echo 'It replays the archived WAL.' >"$run/problem"
    fi
}

# await_wal FILE PATH: an empty file says that the archive has none of that name.
await_wal() {
    local file
    echo "$1" >"$run/wanted.new" && mv "$run/wanted.new" "$run/wanted" || exit 126
    for file in "$run"/wal.*; do
        if [ "$file" != "$run/wal.$1" ]; then rm -f "$file"; fi
    done
    until [ -f "$run/wal.$1" ]; do sleep 0.02; done
    [ -s "$run/wal.$1" ] && cp "$run/wal.$1" "$2"
}

# supply_wal [FILE LENGTH]: stores the standard input. Prints the next file that the engine waits for, if any.
supply_wal() {
    local received=$run/supplied.$$ wanted checks
    if [ $# = 2 ]; then
        if ! { cat >"$received" && [ "$(stat -c %s "$received")" = "$2" ]; }; then
            rm -f "$received"
            return 1
        fi
        if [[ $2 != 0 && $1 != *.history ]]; then truncate -s 16M "$received" || return; fi
        mv "$received" "$run/wal.$1" || return
    fi
    for ((checks = 0; checks < 100; checks++)); do
        wanted=$(content "$run/wanted")
        if [ -n "$wanted" ] && [ ! -f "$run/wal.$wanted" ]; then echo "$wanted" && return; fi
        sleep 0.02
    done
}

# explain_recovery failure|problem: the standard input says why a file is not supplied.
explain_recovery() {
    cat >"$run/$1"
}
