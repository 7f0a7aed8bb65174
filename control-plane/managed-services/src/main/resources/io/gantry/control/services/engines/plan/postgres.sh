# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with supervisor.sh.
stop_signal=INT
max_stalled_seconds=60

# Root only marks the extensions that the master user may create.
if [ $EUID = 0 ]; then
    if [ "$1" = supervise ]; then
        for control in {/usr/share/postgresql/*,/opt/engine/share}/extension/{bloom,earthdistance,pg_buffercache,pg_prewarm,pg_stat_statements,pgstattuple,vector}.control; do
            if [ -f "$control" ] && ! grep -q ^trusted "$control"; then printf '\ntrusted = true\n' >>"$control"; fi
        done
    fi
    exec setpriv --reuid 999 --regid 999 --clear-groups --no-new-privs bash -c "$GANTRY_SCRIPT" engine "$@"
fi

# These sessions wait for no standby, log no password, and use a database that no user can change.
export HOME=/tmp PGDATA=/data/db PGUSER=rdsadmin PGDATABASE=rdsadmin PGCONNECT_TIMEOUT=2
export PGOPTIONS='-c synchronous_commit=local -c search_path=pg_catalog -c statement_timeout=0 -c log_statement=none
    -c log_min_error_statement=panic -c log_min_duration_statement=-1 -c default_transaction_read_only=off
    -c lock_timeout=3s -c pg_stat_statements.track=none'

# sql HOST ARGUMENT...
sql() {
    PGPASSWORD=$admin_password timeout 60 psql -XAtq -v ON_ERROR_STOP=1 -p "$port" -h "$@"
}

quote_parameters() {
    local line value
    while read -r line; do
        value=${line#*=}
        value=${value//\\/\\\\}
        if [ -n "$line" ]; then echo "${line%%=*} = '${value//\'/\'\'}'"; fi
    done <<<"$1"
}

accepts_parameters() {
    quote_parameters "$parameters" >"$run/postgresql.conf" && postgres -D "$run" -C port >/dev/null
}

write_configuration() {
    local transport=host wal_mib=$((size_gib * 50))
    if [ "$tls" = required ]; then transport=hostssl; fi
    printf '%s\n' 'local all rdsadmin trust' 'hostssl all,replication rdsadmin all md5' \
        'host all rdsadmin all reject' 'host rdsadmin all all reject' "$transport all all all md5" >"$run/hba.conf"
    cat <<END
shared_buffers = $((memory_mib / 4))MB
effective_cache_size = $((memory_mib / 2))MB
max_connections = $((memory_mib < 45000 ? memory_mib / 9 : 5000))
max_wal_size = $((wal_mib < 1024 ? wal_mib * 2 : 2048))MB
shared_preload_libraries = 'pg_stat_statements'
$(quote_parameters "$1")
listen_addresses = '0.0.0.0'
port = $port
unix_socket_directories = '$run'
hba_file = '$run/hba.conf'
ssl = on
ssl_cert_file = '$run/server.crt'
ssl_key_file = '$run/server.key'
hot_standby = off
wal_sender_timeout = 10s
wal_receiver_timeout = 10s
wal_retrieve_retry_interval = 1s
END
    if [ "$has_standby" = true ]; then echo "wal_keep_size = $((wal_mib < 4096 ? wal_mib : 4096))MB"; fi
    if [ "$role" = standby ] && [ -n "$primary_address" ]; then
        echo "primary_conninfo = 'host=$primary_address port=$port sslmode=require application_name=$standby_name'"
    elif [ "$role/$synchronous" = primary/true ]; then
        echo "synchronous_standby_names = '$standby_name'"
    fi
}

create_cluster() {
    initdb -D /data/new -U rdsadmin --data-checksums --locale=en_US.utf8 --auth=reject --no-sync >/dev/null &&
        postgres --single -D /data/new -c exit_on_error=on -c fsync=off postgres >/dev/null <<END &&
CREATE DATABASE rdsadmin
CREATE ROLE rds_superuser IN ROLE pg_monitor, pg_signal_backend
CREATE ROLE "$username" LOGIN CREATEROLE CREATEDB
GRANT rds_superuser TO "$username" WITH ADMIN OPTION
ALTER DATABASE postgres OWNER TO "$username"
$(if [ "${database:-postgres}" != postgres ]; then echo "CREATE DATABASE \"$database\" OWNER \"$username\""; fi)
END
        echo "include '$run/engine.conf'" >>/data/new/postgresql.conf &&
        getconf GNU_LIBC_VERSION >/data/new/gantry.libc
}

# Rewinds a former primary, or else copies the new one. The marker outlives an interruption.
follow_primary() {
    local source="host=$primary_address port=$port sslmode=require tcp_user_timeout=30000" rewind=false
    if [ -f $PGDATA/standby.signal ] && [ ! -f /data/incomplete ]; then return; fi
    until [ "$synchronous" = false ] && [ -n "$primary_address" ] && sql "$primary_address" -c CHECKPOINT 2>/dev/null; do
        sleep 1
    done
    if [ -d $PGDATA ] && [ ! -f /data/incomplete ]; then rewind=true; fi
    store /data/incomplete </dev/null || exit 3
    # pg_rewind overlooks the WAL that an interrupted crash recovery has not replayed.
    if ! { $rewind && postgres --single template1 </dev/null >/dev/null &&
        pg_rewind -D $PGDATA --source-server "$source" --no-sync; }; then
        rm -rf $PGDATA && pg_basebackup -D $PGDATA -d "$source" --checkpoint=fast --no-sync || exit 3
    fi
    touch $PGDATA/standby.signal && sync -f /data && rm /data/incomplete && sync /data || exit 3
}

launch() {
    local libc
    export PGPASSWORD=$admin_password
    rm -f $PGDATA/postmaster.pid "$run"/.s.PGSQL.*
    if [ "$role" = standby ]; then
        follow_primary
    elif [ -f /data/incomplete ]; then
        fail 'The volume has an incomplete copy of the data. Restore a snapshot.'
    fi
    require_data create_cluster
    libc=$(getconf GNU_LIBC_VERSION)
    if [ "$libc" != "$(content $PGDATA/gantry.libc)" ]; then
        fail "The indexes were sorted by $(content $PGDATA/gantry.libc), but the image has $libc. Name a matching image in the setting engine-images."
    fi
    exec postgres
}

# The master user may change its own password, so that is set only when the API has changed it.
set_passwords() {
    MASTER_PASSWORD=$password sql "$run" -v "master=$username" -v "id=$password_id" -1 -f - <<'END'
\set password `printenv PGPASSWORD`
ALTER ROLE rdsadmin PASSWORD :'password';
SELECT shobj_description('rdsadmin'::regrole, 'pg_authid') IS DISTINCT FROM :'id' AS changed \gset
\if :changed
\set password `printenv MASTER_PASSWORD`
ALTER ROLE :"master" LOGIN PASSWORD :'password';
COMMENT ON ROLE rdsadmin IS :'id';
\endif
END
}

# Commits wait for the standby only once the checkpointer has read the setting. The standby has all
# acknowledged commits when it has flushed the position after that.
mark_position() {
    [ "$(sql "$run" -c 'SHOW synchronous_standby_names')" = "$standby_name" ] &&
        sql "$run" -c CHECKPOINT -c CHECKPOINT -c 'SELECT pg_current_wal_flush_lsn()' >"$run/position"
}

configure() {
    local readiness=0
    pg_isready -q -h "$run" -p "$port" || readiness=$?
    if [ $readiness -gt 1 ]; then return 1; fi
    kill -HUP "$engine"
    if [ "$role" = standby ]; then return; fi
    if [ -f $PGDATA/standby.signal ]; then pg_ctl promote -s -t 5; fi
    [ $readiness = 0 ] && set_passwords && { [ "$synchronous" = false ] || mark_position; }
}

# A standby that is behind and makes no progress needs WAL that the primary lacks. It is copied
# again, but never while it could be promoted.
watch_standby() {
    local progress='' sent
    if [ "$synchronous" = true ] || [ -z "$primary_address" ]; then
        last_progress=
    elif ((SECONDS >= ${next_watch:-0})); then
        next_watch=$((SECONDS + max_stalled_seconds))
        if sent=$(sql "$primary_address" -c 'SELECT max(flush_lsn), bool_or(flush_lsn >= pg_current_wal_flush_lsn()) FROM pg_stat_replication' 2>/dev/null) &&
            [[ $sent != *t ]]; then
            progress=$sent$(cksum $PGDATA/global/pg_control)
        fi
        if [ -n "$progress" ] && [ "$progress" = "$last_progress" ]; then
            stop_engine
            store /data/incomplete </dev/null
        fi
        last_progress=$progress
    fi
}

report() {
    if [ "$role" = standby ]; then
        if [ -f "$run/configured" ]; then echo following=true; fi
        if [ -n "$primary_address" ] && pg_isready -q -t 2 -h "$primary_address" -p "$port"; then echo reaches_primary=true; fi
        return
    fi
    sql 127.0.0.1 -F $'\n' -v "standby=$standby_name" -v "position=$(content "$run/position")" <<'END'
SELECT 'ready=true', 'connections=' || count(*) FROM pg_stat_activity WHERE usename <> 'rdsadmin';
SELECT 'pending_restart=' || bool_or(pending_restart) FROM pg_settings;
SELECT 'streaming=true', 'synchronized=' || (sync_state = 'sync' AND flush_lsn >= nullif(:'position', '')::pg_lsn)
FROM pg_stat_replication WHERE application_name = :'standby' AND state = 'streaming';
END
}
