# shellcheck shell=bash disable=SC2154 # It shares its variables with mysql.sh and supervisor.sh.
# Gives a standby of MySQL or MariaDB a copy of the primary's data. A dump works between any two minor versions.
# A view that refers to something missing is left out, because it is no reason to have no copy.

has_data() {
    [ -d /data/copy ] || { [ -d /data/db ] && [ ! -f /data/incomplete ]; }
}

# A standby that may be promoted never changes its data.
await_primary() {
    until [ "$synchronous" = false ] && [ -n "$primary_address" ] && primary_sql -e 'SELECT 1 FROM mysql.rds_state' &>/dev/null; do
        explain 'It waits for the primary.'
        sleep 1
    done
}

user_tables="FROM information_schema.tables WHERE table_type <> 'VIEW'
    AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"

has_room_for_copy() {
    local needed
    needed=$(time_limit=600 primary_sql -e "SELECT CAST(COALESCE(SUM(data_length + index_length), 0) * 1.2 + 3e8 AS UNSIGNED) $user_tables") &&
        ((needed < $(free_bytes)))
}

# Only a lock keeps the tables of an engine without transactions consistent.
dump_primary() {
    local options=(--single-transaction) unsafe
    unsafe=$(time_limit=600 primary_sql -e "SELECT COUNT(*) $user_tables AND engine <> 'InnoDB'") || return
    if ((unsafe > 0)); then options=(--lock-all-tables); fi
    if [ "$server" = mysqld ]; then
        options+=(--set-gtid-purged=ON)
    else
        options+=(--gtid --master-data)
        if $dump --help | grep -e --dump-history >/dev/null; then options+=(--dump-history); fi
    fi
    as_standby "$dump" "${options[@]}" --all-databases --events --routines --hex-blob --max-allowed-packet=1G --force 2>"$run/dump.log" ||
        { [ $? = 2 ] && ! grep -vE '\((1356|1449)\)$|: (1356|1449):|[Ww]arning' "$run/dump.log" >&2; }
}

# An engine without a network loads the dump. A crash discards it, so it need not be durable until its end.
load_dump() {
    local socket=$run/socket.copy loader status=0
    admin_account >"$run/init.sql"
    $server --defaults-file="$run/new.conf" --datadir=/data/new --socket="$socket" --init-file="$run/init.sql" --skip-networking \
        --skip-log-bin --innodb-flush-log-at-trx-commit=0 --max-allowed-packet=1G --innodb-strict-mode=0 --general-log=0 --slow-query-log=0 &
    loader=$!
    until sql -e 'DO 0' 2>/dev/null; do kill -0 $loader && sleep 0.3 || return; done
    { echo "SET sql_mode = '';" && dump_primary && echo "$print_end"; } |
        time_limit=0 sql --force --max-allowed-packet=1G --default-character-set=utf8mb4 >"$run/load.log" 2>&1
    if [ "$(tail -n 1 "$run/load.log")" != end ] || grep ^ERROR "$run/load.log" | grep -vE '^ERROR (1054|1146|1305|1356|1449) ' >&2; then status=1; fi
    kill $loader && wait $loader && return $status
}

# These two settings are fixed when a database is created.
copy_settings() {
    local mode
    primary_sql -e "SELECT CONCAT('lower_case_table_names=', @@lower_case_table_names)" | store /data/name-case &&
        mode=$(primary_sql -e 'SELECT @@global.sql_mode') || return
    if is_mysql_8_0 && [[ $'\n'$parameters == *$'\n'sql_mode=* || $mode = NO_ENGINE_SUBSTITUTION ]]; then
        echo sql_mode=NO_ENGINE_SUBSTITUTION | store /data/defaults || return
    fi
    write_configuration "$(content /data/parameters)" >"$run/engine.conf"
}

# Only a complete copy is named /data/copy.
copy_primary() {
    explain 'It copies the data of the primary.'
    mkdir /data/new && copy_settings && create_system_tables && load_dump &&
        touch /data/new/standby.signal && sync -f /data && mv /data/new /data/copy && sync /data && return
    explain 'The copy of the primary has failed, and is tried again; see the log.'
    rm -rf /data/new
    return 1
}

# Data that cannot follow the primary stays until the new copy is complete, if there is room for both.
follow_primary() {
    while ! has_data || [ -f "$run/outdated" ]; do
        await_primary
        if ! has_data || ! has_room_for_copy; then
            if has_data && [ ! -f "$standby_signal" ]; then
                explain 'Its volume lacks room for a new copy beside its old data. Allocate more storage.'
                sleep 10
                continue
            fi
            store /data/incomplete </dev/null && rm -rf /data/db && rm /data/incomplete
        fi
        if copy_primary; then install_copy && rm -f "$run/outdated"; else sleep 10; fi
    done
}
