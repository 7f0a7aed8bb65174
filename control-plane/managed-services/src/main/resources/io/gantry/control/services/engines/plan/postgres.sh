# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with supervisor.sh.
stop_signal=INT process_name=postgres print_end='\echo end'

# Root only prepares the extensions that the master user may create.
if [ $EUID = 0 ]; then
    if [ "$1" = supervise ]; then trust_extensions; fi
    exec setpriv --reuid 999 --regid 999 --clear-groups --no-new-privs bash -c "$GANTRY_SCRIPT" engine "$@"
fi

# These sessions wait for no standby, show and log no password, and use a database that no user can change.
quiet_options=(-c synchronous_commit=local -c search_path=pg_catalog -c statement_timeout=0 -c log_statement=none
    -c client_min_messages=error -c log_min_error_statement=panic -c log_min_duration_statement=-1 -c log_min_duration_sample=-1
    -c default_transaction_read_only=off -c lock_timeout=3s -c pg_stat_statements.track=none -c track_activities=off)
export HOME=/tmp PGDATA=/data/db PGUSER=rdsadmin PGDATABASE=rdsadmin PGCONNECT_TIMEOUT=60 PGOPTIONS=${quiet_options[*]}

# sql HOST ARGUMENT...
sql() {
    PGPASSWORD=$admin_password timeout "${time_limit:-120}" psql -XAtq -v ON_ERROR_STOP=1 -p "$port" -h "$@"
}

# Planning would cost more than running the statement of the report.
open_session() {
    time_limit=0 PGCONNECT_TIMEOUT=0 sql "$run" -F $'\n' -c 'SET plan_cache_mode = force_generic_plan' -c "PREPARE report(text, pg_lsn) AS
        SELECT pg_conf_load_time()::text, 'connections=' || count(*), (SELECT 'streaming=true' || chr(10) || 'synchronized=' ||
            coalesce(sync_state = 'sync' AND flush_lsn >= \$2, false) FROM pg_stat_replication
            WHERE ${is_standby/:\'standby\'/\$1} AND state = 'streaming' ORDER BY backend_start DESC LIMIT 1)
        FROM pg_stat_activity WHERE usename <> 'rdsadmin'" -f -
}

# accepts_connections HOST: asks for GSSAPI encryption, which the engine answers from a new process, and does not log.
accepts_connections() {
    { printf '\0\0\0\x08\x04\xd2\x16\x30' >&0 && read -r -N 1; } <>"/dev/tcp/$1/$port"
}

# Whether the postmaster waits in its main loop. Connecting would cost it a process.
awaits_connections() {
    local pid text
    read -r pid <"$PGDATA/postmaster.pid" && read_file "/proc/$pid/wchan" && [[ $text == *poll* || $text == *select* ]]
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

# The socket needs a password too, because dblink and subscriptions can reach it.
write_access_rules() {
    local transport=host method=md5
    if [ "$tls" = required ]; then transport=hostssl; fi
    if [[ -f $run/fenced || -f $run/closed ]]; then method=reject; fi
    printf '%s\n' 'local all rdsadmin md5' 'hostssl all,replication rdsadmin all md5' 'host all rdsadmin all reject' \
        'host rdsadmin all all reject' "$transport all all all $method" >"$run/hba.new" && mv "$run/hba.new" "$run/hba.conf"
}

write_configuration() {
    local wal_mib=$((size_gib * 50))
    if [ "$role/$synchronous" != primary/true ]; then rm -f "$run/fenced"; fi
    write_access_rules || return
    if [ "$role" = standby ]; then echo "*:*:*:rdsadmin:$admin_password"; fi >"$run/pgpass"
    if enables_logical_replication "$1"; then echo 'wal_level = logical'; fi
    cat <<END
shared_buffers = $((memory_mib / 4))MB
effective_cache_size = $((memory_mib / 2))MB
max_connections = $((memory_mib < 45000 ? memory_mib / 9 : 5000))
max_wal_size = $((wal_mib < 1024 ? wal_mib * 2 : 2048))MB
max_slot_wal_keep_size = $((wal_mib * 4))MB
wal_sender_timeout = 30s
shared_preload_libraries = 'pg_stat_statements'
$(quote_parameters "$1")
${GANTRY_BUFFER_MIB:+shared_buffers = ${GANTRY_BUFFER_MIB}MB
wal_buffers = -1}
listen_addresses = '0.0.0.0'
port = $port
unix_socket_directories = '$run'
hba_file = '$run/hba.conf'
ssl = on
ssl_cert_file = '$run/server.crt'
ssl_key_file = '$run/server.key'
hot_standby = off
$(recovery_configuration)
END
    if [ "$has_standby" = true ]; then echo "wal_keep_size = $((wal_mib < 4096 ? wal_mib : 4096))MB"; fi
    if [ "$role" = standby ] && [ -n "$primary_address" ]; then
        printf '%s\n' 'wal_receiver_timeout = 10s' 'wal_retrieve_retry_interval = 1s' \
            "primary_conninfo = '$(primary_connection) application_name=$standby_name options=--wal_sender_timeout=10s'"
    elif [ "$role/$synchronous" = primary/true ]; then
        echo "synchronous_standby_names = '$standby_name'"
    fi
}

create_cluster() {
    initdb -D /data/new -U rdsadmin --data-checksums --locale=en_US.utf8 --auth=reject --no-sync >/dev/null &&
        postgres --single -D /data/new -c exit_on_error=on -c fsync=off postgres >/dev/null <<END &&
CREATE DATABASE rdsadmin
CREATE ROLE rds_superuser
CREATE ROLE "$username" LOGIN CREATEROLE CREATEDB
GRANT rds_superuser TO "$username" WITH ADMIN OPTION
ALTER DATABASE postgres OWNER TO "$username"
$(if [ "${database:-postgres}" != postgres ]; then echo "CREATE DATABASE \"$database\" OWNER \"$username\""; fi)
END
        echo "include '$run/engine.conf'" >>/data/new/postgresql.conf &&
        getconf GNU_LIBC_VERSION >/data/new/gantry.libc
}

launch() {
    local libc options=()
    rm -rf /data/new $PGDATA/postmaster.pid "$run"/.s.PGSQL.*
    install_copy
    if [ "$role" = standby ]; then
        follow_primary
    elif ! has_usable_data && [ -f /data/incomplete ]; then
        fail 'The volume has an incomplete copy of the data. Restore a snapshot.'
    fi
    require_data create_cluster
    libc=$(getconf GNU_LIBC_VERSION)
    if [ "$libc" != "$(content $PGDATA/gantry.libc)" ]; then
        fail "The indexes were sorted by $(content $PGDATA/gantry.libc), but the image has $libc. Name a matching image in the setting engine-images."
    fi
    prepare_recovery || exit
    if [ ! -f $PGDATA/standby.signal ] && [ ! -f $PGDATA/recovery.signal ]; then set_admin_password || exit; fi
    if [ "$role/$serves_reads" = standby/true ]; then mapfile -t options < <(hot_standby_options); fi
    # The connections that users make from within the engine would inherit these.
    unset PGUSER PGDATABASE PGCONNECT_TIMEOUT PGOPTIONS
    exec postgres "${options[@]}"
}

answers() {
    pg_isready -t 5 -h "$run" -p "$port" || [ $? = 1 ]
}

configure() {
    local readiness=0
    pg_isready -q -t 30 -h "$run" -p "$port" || readiness=$?
    if [ $readiness -gt 1 ]; then return 1; fi
    kill -HUP "$engine"
    if [ "$role" = standby ]; then return; fi
    if [ -f $PGDATA/standby.signal ]; then pg_ctl promote -s -t 5; fi
    if [ $readiness != 0 ]; then return 1; fi
    # Data that has just ended its recovery gets its new password with the next start.
    if ! has_admin_password && [[ $(sql "$run" -c '' 2>&1) == *'password authentication failed'* ]]; then
        stop_engine
        return 1
    fi
    grant_rights && grant_public_schemas && set_master_password && grant_replication &&
        { [ "$synchronous" = false ] || mark_position; }
}

maintain() {
    local text
    if [ "$role" = standby ]; then
        if [ -f "$run/configured" ]; then watch_standby && watch_replay; fi
    elif read_uptime && ((uptime >= ${next_check:-0})) && [ -n "$engine" ] && ! is_launching; then
        next_check=$((uptime + 2))
        watch_isolation
        watch_closure
        if [[ ${parameters,,} == *max_slot_wal_keep_size* ]]; then limit_wal 2>/dev/null; fi
        read_file "$run/started"
        if [ -f "$run/configured" ] && enables_logical_replication "$text"; then grant_replication 2>/dev/null; fi
    fi
}

report() {
    local text rows
    if [ "$role" = standby ]; then
        if [ -f "$run/configured" ]; then say following=true; fi
        if [ -n "$primary_address" ] && reaches_primary; then say reaches_primary=true; fi
        return
    fi
    # A session outlives a postmaster that hangs.
    awaits_connections || accepts_connections 127.0.0.1 || return
    read_file "$run/position"
    query "EXECUTE report('$standby_name', nullif('${text//[^0-9A-F\/]/}', '')::pg_lsn);" || return
    say ready=true "${rows#*$'\n'}"
    # It changes only when the configuration is loaded.
    text=${rows%%$'\n'*}
    if [ "$text" != "$loaded_at" ] && query "SELECT 'pending_restart=' || bool_or(pending_restart) FROM pg_settings;"; then
        loaded_at=$text pending_restart=$rows
    fi
    say "$pending_restart"
}
