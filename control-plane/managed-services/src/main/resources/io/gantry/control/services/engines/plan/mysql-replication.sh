# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with mysql.sh and supervisor.sh.
# Semi-synchronous replication of MySQL and MariaDB, with GTIDs.
standby_user=rdsrepladmin standby_signal=/data/db/standby.signal
max_unacknowledged_seconds=8
reject_users="SIGNAL SQLSTATE '08004' SET MESSAGE_TEXT = 'The primary is cut off from its standby.'"

declare -A status

# Whether Gantry's configuration takes the place of a user's parameter.
is_overridden() {
    case $1 in
        binlog_format) ;;
        event_scheduler) [ "$role" = standby ] ;;
        init_connect) [ -f "$run/fenced" ] ;;
        innodb_buffer_pool_size | performance_schema) [ -n "$GANTRY_BUFFER_MIB" ] ;;
        *) return 1 ;;
    esac
}

# An engine goes on without its standby after a timeout. Only the control plane may decide that, so this one is 49 days.
# A standby's MEMORY tables start empty, so it must not stop at a row that it lacks.
replication_configuration() {
    local member=${stamp##*-} waits=0
    if [ "$role" = standby ]; then member=${standby_name##*_}; fi
    if [ "$role/$synchronous" = primary/true ]; then waits=1; fi
    if [ "$server" = mysqld ]; then
        printf '%s\n' 'plugin_load_add=semisync_source.so;semisync_replica.so' gtid_mode=ON enforce_gtid_consistency=ON skip_replica_start \
            replica_exec_mode=IDEMPOTENT
    else
        printf '%s\n' log_slave_updates skip_slave_start slave_parallel_threads=4 slave_exec_mode=IDEMPOTENT \
            loose_slave_connections_needed_for_purge=0
    fi
    cat <<END
server_id=$member
log_bin=binlog
binlog_format=ROW
sync_binlog=1
max_binlog_size=$((size_gib < 8 ? size_gib * 16 : 128))M
relay_log=relay
relay_log_space_limit=$((size_gib * 200))M
${semi_sync}_enabled=$waits
${semi_sync}_timeout=4294967295
${semi_sync}_wait_point=AFTER_SYNC
END
    if [ "$role" = standby ] || [ -f $standby_signal ]; then printf '%s\n' read_only event_scheduler=OFF; fi
    if [ -f "$run/fenced" ]; then echo "init_connect=\"$reject_users\""; fi
}

# Any replica can acknowledge a commit, so a standby that was replaced must not get in. Each has its own password.
standby_password() {
    local digest
    digest=$(sha256sum <<<"$admin_password $standby_name") && echo "Aa1-${digest:0:28}"
}

standby_account() {
    cat <<END
CREATE USER IF NOT EXISTS $standby_user@'%' ACCOUNT LOCK;
ALTER USER $standby_user@'%' IDENTIFIED BY '$(standby_password)' REQUIRE SSL ACCOUNT UNLOCK;
GRANT ALL ON *.* TO $standby_user@'%';
END
}

primary_sql() {
    MYSQL_PWD=$(standby_password) timeout "${time_limit:-5}" "$client" --no-defaults --host="$primary_address" --port="$port" \
        --user=$standby_user "${remote_tls[@]}" --batch --raw --skip-column-names "$@"
}

disconnect_standbys() {
    sql -e "SELECT CONCAT('KILL ', id, ';') FROM information_schema.processlist WHERE user = '$standby_user'" | sql --force 2>/dev/null || true
}

# The connection of a standby that has vanished stays open for minutes, and would look like one that is back.
set_commit_mode() {
    if [ "$synchronous" = false ] && [ "$(sql -e "SELECT @@${semi_sync}_enabled")" != 0 ]; then
        sql -e "SET GLOBAL ${semi_sync}_enabled = 0" && disconnect_standbys || return
    fi
    if [ "$(content "$run/admitted")" != "$standby_name" ]; then
        standby_account | sql && disconnect_standbys && echo "$standby_name" >"$run/admitted" || return
    fi
    if [ "$synchronous" = true ]; then sql -e "SET GLOBAL ${semi_sync}_enabled = 1" || return; fi
    if [ ! -f "$run/fenced" ] && [[ $(sql -e 'SELECT @@init_connect') == *'cut off from its standby'* ]]; then sql -e "SET GLOBAL init_connect = ''"; fi
}

# The standby has all earlier commits once it has acknowledged this one.
mark_position() {
    [ "$synchronous" = false ] || replicated_sql <<<"REPLACE INTO mysql.rds_state VALUES ('position', '$stamp $SRANDOM$RANDOM')"
}

# Whether a standby is connected, and acknowledges the commits that wait for it.
is_streaming() {
    local rows name value
    if [ "$1" = once ]; then
        rows=$(time_limit=5 sql -e "SHOW GLOBAL STATUS LIKE '${semi_sync}_%'")
    else
        query "SHOW GLOBAL STATUS LIKE '${semi_sync}_%';"
    fi || return
    while read -r name value; do status[key${name#Rpl"${semi_sync#rpl}"}]=$value; done <<<"$rows"
    read_uptime
    if [[ ${status[key_wait_sessions]} = 0 || ${status[key_yes_tx]} != "$acknowledged" ]]; then
        acknowledged=${status[key_yes_tx]} acknowledged_at=$uptime
    fi
    [[ ${status[key_clients]} != 0 && ($synchronous = false || ${status[key_status]} = ON) ]] &&
        ((uptime - acknowledged_at < max_unacknowledged_seconds))
}

count_standbys() {
    if is_streaming once; then echo 1; else echo 0; fi
}

# Ending a session, or the engine, releases its waiting commit and may report success. Killing the engine does not.
fence() {
    if [ ! -f "$run/fenced" ]; then touch "$run/fenced" && kill -KILL "$engine"; fi
}

unfence() {
    rm "$run/fenced" && set_commit_mode && set_variables
}

# Read-only mode begins only once no commit waits.
before_stop() {
    local waits
    stop_signal=TERM
    if waits=$(time_limit=10 sql -e "SELECT @@${semi_sync}_enabled" 2>/dev/null) && [ "$waits" = 0 ]; then return; fi
    if [ "$role" = standby ] && [ -f $standby_signal ]; then return; fi
    if [ "$role" = standby ] || ! time_limit=10 sql -e 'SET GLOBAL read_only = 1' 2>/dev/null; then stop_signal=KILL; fi
}

# A primary keeps the binary log that a standby may need, as far as a part of the volume allows.
purge_logs() {
    local files=(/data/db/binlog.[0-9]*) mib=$((size_gib * 50)) kept
    if [ "$role/$has_standby/$synchronous" = primary/true/false ]; then mib=$((mib * 4)); elif ((mib > 4096)); then mib=4096; fi
    kept=$((mib / (size_gib < 8 ? size_gib * 16 : 128) + 1))
    if ((${#files[@]} > kept)); then time_limit=5 sql -e "PURGE BINARY LOGS TO '${files[-kept]##*/}'" 2>/dev/null; fi
}

event_id="SHA2(CONCAT(event_schema, '.', event_name), 256)"

# A standby marks all events as disabled, so it must be told which of them the user has disabled.
record_events() {
    replicated_sql 2>/dev/null <<END
SET group_concat_max_len = 1e7 DIV 1;
SELECT COALESCE(GROUP_CONCAT($event_id ORDER BY $event_id), '') INTO @disabled FROM information_schema.events WHERE status = 'DISABLED';
REPLACE INTO mysql.rds_state SELECT 'events', @disabled FROM DUAL
    WHERE NOT EXISTS (SELECT 1 FROM mysql.rds_state WHERE name = 'events' AND BINARY value = BINARY @disabled);
END
}

quote_name() {
    echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"
}

restore_events() {
    local user="LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH(SUBSTRING_INDEX(definer, '@', -1)) - 1)"
    sql --raw --default-character-set=utf8mb4 -e "SELECT CONCAT('ALTER DEFINER = ', $(quote_name "$user"), '@', $(quote_name "SUBSTRING_INDEX(definer, '@', -1)"),
        ' EVENT ', $(quote_name event_schema), '.', $(quote_name event_name), IF(LOCATE($event_id, '$(stored events | tr -cd 0-9a-f,)'), ' DISABLE;', ' ENABLE;'))
        FROM information_schema.events WHERE status LIKE '%SIDE_DISABLED'" | sql --default-character-set=utf8mb4
}

# Sets the array status, with MySQL's names. It is empty if the engine has never had a primary.
read_replica_status() {
    local rows names values index
    rows=$(time_limit=5 sql --column-names -e 'SHOW REPLICA STATUS' 2>/dev/null) || return
    status=()
    if [[ $rows != *$'\n'* ]]; then return; fi
    names=${rows%%$'\n'*}
    mapfile -t -d $'\t' names < <(printf '%s\t' "${names//Slave/Replica}")
    mapfile -t -d $'\t' values < <(printf '%s\t' "${rows#*$'\n'}")
    for index in "${!names[@]}"; do status[${names[index]}]=${values[index]//\\n/}; done
}

# has_applied GTIDS: waits for up to a second.
has_applied() {
    local function=WAIT_FOR_EXECUTED_GTID_SET
    if [ "$server" != mysqld ]; then function=MASTER_GTID_WAIT; fi
    [ "$(time_limit=5 sql -e "SELECT $function('${1//[^0-9A-Za-z_:,-]/}', 1)" 2>/dev/null)" = 0 ]
}

# A standby that takes over first applies all that it has received. Only one that is not complete may give that up.
take_over() {
    if [ ! -f $standby_signal ]; then
        [ "$(sql -e 'SELECT @@read_only')" = 0 ] || become_writable
        return
    fi
    read_replica_status || return
    if [ -n "${status[Replica_IO_Running]}" ]; then
        # MariaDB discards its relay log if a thread is started while both are stopped.
        if [[ ${status[Replica_SQL_Running]} = No && ($server = mysqld || ${status[Replica_IO_Running]} != No) ]] &&
            [[ -f $run/complete || ${status[Last_SQL_Errno]} = 0 ]]; then
            sql -e 'START REPLICA SQL_THREAD'
        fi
        sql -e 'STOP REPLICA IO_THREAD' && read_replica_status || return
        if ! has_applied "${status[Retrieved_Gtid_Set]}${status[Gtid_IO_Pos]}"; then
            if [ "${status[Replica_SQL_Running]}" != No ]; then return 1; fi
            if [ -f "$run/complete" ]; then
                explain "Its standby cannot apply the last commits; see its log. To go on without them, reboot the instance."
                return 1
            fi
        fi
        sql -e 'STOP REPLICA; RESET REPLICA ALL' || return
    fi
    restore_events
    sync -f /data && rm $standby_signal && sync /data/db && become_writable
}

become_writable() {
    local scheduler=OFF
    if [ "$server" = mysqld ]; then scheduler=ON; fi
    sql -e "SET GLOBAL read_only = 0, event_scheduler = $scheduler"
}

position_of() {
    if [ "$server" = mysqld ]; then "$@" -e 'SELECT @@global.gtid_executed'; else "$@" -e 'SELECT @@gtid_binlog_pos'; fi | tr -d '\n'
}

# Makes a standby of a copy of the primary, or of a former primary. That can have commits that it never acknowledged.
# MariaDB finds that out when it connects.
rejoin() {
    local own subset
    own=$(position_of sql --raw) || return
    if [ "$server" = mysqld ]; then
        subset=$(primary_sql -e "SELECT GTID_SUBSET('$own', @@global.gtid_executed)") || return
        if [ "$subset" != 1 ]; then touch "$run/outdated" && return 1; fi
    else
        sql -e "SET GLOBAL gtid_slave_pos = '$own'" || return
    fi
    touch $standby_signal && sync /data/db
}

# This discards the relay log, so it needs a primary that has all of it.
attach() {
    local source=SOURCE command='REPLICATION SOURCE' replica=replica options='SOURCE_AUTO_POSITION = 1, SOURCE_RETRY_COUNT = 100000000'
    if [ "$server" != mysqld ]; then
        source=MASTER command=MASTER replica=slave options='MASTER_USE_GTID = slave_pos, MASTER_SSL_VERIFY_SERVER_CERT = 0'
    fi
    [ -n "$primary_address" ] && [ "$(primary_sql -e 'SELECT @@read_only' 2>/dev/null)" = 0 ] || return
    [ -f $standby_signal ] || { [ "$synchronous" = false ] && rejoin; } || return
    rm -f "$run"/{attached,complete,position}
    time_limit=20 sql 2>/dev/null <<END && echo "$1" >"$run/attached"
STOP REPLICA;
RESET REPLICA;
SET GLOBAL rpl_semi_sync_${replica}_enabled = 1, ${replica}_net_timeout = 10;
CHANGE $command TO ${source}_HOST = '$primary_address', ${source}_PORT = $port, ${source}_USER = '$standby_user', ${source}_SSL = 1,
    ${source}_PASSWORD = '$(standby_password)', ${source}_CONNECT_RETRY = 1, ${source}_HEARTBEAT_PERIOD = 2, $options;
START REPLICA;
END
}

# A commit is acknowledged once it is in the relay log, which a restart loses. So a standby is complete, and may be
# promoted, only once it has applied what the primary had after it connected.
check_completeness() {
    local position
    if [ ! -f "$run/position" ] && [ "${status[Replica_IO_Running]}" = Yes ] && position=$(position_of primary_sql 2>/dev/null); then
        echo "$position" >"$run/position"
    fi
    if [ -f "$run/position" ] && has_applied "$(content "$run/position")"; then touch "$run/complete" && rm -f "$run/failure"; fi
}

# A standby that cannot go on disconnects, so that the primary is told to continue alone. Then it is replaced.
watch_standby() {
    local text source="$primary_address $port $standby_name"
    read_file "$run/attached"
    if [ -f "$run/outdated" ]; then
        return
    elif [ "$text" != "$source" ] && [ -n "$primary_address" ]; then
        attach "$source" && next_watch=0
    elif [ -n "$text" ] && ((uptime >= ${next_watch:-0})) && read_replica_status; then
        if [[ ${status[Last_SQL_Errno]} != 0 || ${status[Last_IO_Errno]} =~ ^(1236|13114)$ ]]; then
            explain "It cannot follow the primary, and is replaced: error ${status[Last_SQL_Errno]}, ${status[Last_IO_Errno]}."
            rm -f "$run/complete" && sql -e 'STOP REPLICA' && touch "$run/outdated"
        elif [[ ${status[Replica_IO_Running]} = No || ${status[Replica_SQL_Running]} = No ]]; then
            rm "$run/attached"
        elif [ -f "$run/complete" ]; then
            next_watch=$((uptime + 10))
        else
            check_completeness
        fi
    fi
}

# Without its primary, it says that it follows only when nothing is left that a crash could lose.
report_standby() {
    local complaint reaches=''
    if [ -f "$run/outdated" ]; then say outdated=true; fi
    if [ -n "$primary_address" ] && { complaint=$(time_limit=2 primary_sql -e 'DO 0' 2>&1) || [[ $complaint =~ ERROR\ [13-9] ]]; }; then
        reaches=true
        say reaches_primary=true
    fi
    if [[ -f $run/complete && -f $run/configured ]] && read_replica_status && [ "${status[Replica_SQL_Running]}" = Yes ] &&
        { [ -n "$reaches" ] || has_applied "${status[Retrieved_Gtid_Set]}${status[Gtid_IO_Pos]}"; }; then
        say following=true
    fi
}
