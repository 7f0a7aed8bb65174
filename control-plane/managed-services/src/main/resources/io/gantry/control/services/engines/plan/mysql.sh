# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with supervisor.sh.
stop_signal=TERM
if [ "$GANTRY_ENGINE" = mariadb ]; then
    server=mariadbd client=mariadb load_zones=mariadb-tzinfo-to-sql reload_tls='FLUSH SSL'
    remote_tls=(--ssl --skip-ssl-verify-server-cert) semi_sync=rpl_semi_sync_master
else
    server=mysqld client=mysql load_zones=mysql_tzinfo_to_sql reload_tls='ALTER INSTANCE RELOAD TLS'
    remote_tls=(--ssl-mode=REQUIRED) semi_sync=rpl_semi_sync_source
fi
process_name=$server print_end="SELECT 'end';"

# Gantry's own user has no password, and can connect only through the socket. What it does is not replicated.
sql() {
    timeout "${time_limit:-120}" $client --no-defaults --socket="$run/socket" --user=rdsadmin --connect-timeout="${connect_limit:-60}" --batch --binary-mode --skip-column-names \
        --init-command="SET sql_mode = 'NO_BACKSLASH_ESCAPES', sql_log_off = 1, sql_log_bin = 0, autocommit = 1, lock_wait_timeout = 5" "$@"
}

# replicated_sql: the statements on the standard input may wait for the standby, and the supervisor must not.
replicated_sql() {
    { echo 'SET sql_log_bin = 1;' && cat; } | time_limit=3 sql
}

open_session() {
    time_limit=0 connect_limit=0 sql --unbuffered
}

# Some variables have no option, and are only set in the running server.
as_options() {
    local line value
    echo '[mysqld]'
    while read -r line; do
        value=${line#*=}
        case ${line%%=*} in
            '' | time_zone | character_set_client | character_set_connection | character_set_database | character_set_results | collation_connection) ;;
            *) value=${value//\\/\\\\} && echo "${line%%=*}=\"${value//\"/\\\"}\"" ;;
        esac
    done <<<"$1"
}

name_case() {
    grep '^lower_case_table_names=' <<<"$1" || echo "${2:-lower_case_table_names=0}"
}

accepts_parameters() {
    if [ -d /data/db ] && [ "$(name_case "$parameters" "$(content /data/name-case)")" != "$(content /data/name-case)" ]; then
        echo 'lower_case_table_names is fixed when a database is created.'
        return 1
    fi
    as_options "$parameters" >"$run/candidate.conf"
    if [ $server = mysqld ]; then
        mysqld --defaults-file="$run/candidate.conf" --validate-config
    else
        mariadbd --defaults-file="$run/candidate.conf" --datadir="$run" --help --verbose >/dev/null
    fi
}

is_mysql_8_0() {
    [[ $($server --version) == *' Ver 8.0.'* ]]
}

# A database keeps the default sql_mode that it was created with, since a lenient one truncates values.
write_configuration() {
    if [ "$role/$synchronous" != primary/true ]; then rm -f "$run/fenced"; fi
    if [ ! -d /data/db ]; then
        name_case "$1" | store /data/name-case || return
        if is_mysql_8_0; then echo sql_mode=NO_ENGINE_SUBSTITUTION | store /data/defaults || return; fi
    fi
    cat <<END
[mysqld]
innodb_buffer_pool_size=$((memory_mib / 2))M
max_connections=$((memory_mib / 12))
performance_schema=0
character_set_server=utf8mb4
log_bin_trust_function_creators=1
$(content /data/defaults)
$(if is_mysql_8_0; then echo default_authentication_plugin=mysql_native_password; fi)
$(as_options "$1")
$(content /data/name-case)
datadir=/data/db
tmpdir=/data/tmp
port=$port
bind_address=0.0.0.0
socket=$run/socket
pid_file=$run/pid
ssl_ca=$run/authority.crt
ssl_cert=$run/server.crt
ssl_key=$run/server.key
log_output=TABLE
skip_name_resolve
${GANTRY_BUFFER_MIB:+innodb_buffer_pool_size=${GANTRY_BUFFER_MIB}M
performance_schema=0}
$(replication_configuration)
END
    # The master user can give itself any privilege through the grant tables, so FILE must be of no use.
    if [ $server = mysqld ]; then
        # MY-013360 warns of each connection with mysql_native_password.
        printf '%s\n' secure_file_priv=NULL persisted_globals_load=OFF loose_mysqlx=0 loose_mysql_native_password=ON \
            log_error_suppression_list=MY-013360
    else
        printf '%s\n' secure_file_priv=/dev/null skip_symbolic_links
    fi
}

create_system_tables() {
    grep -vE '^(log_bin=|read_only|rpl_semi_sync|plugin_load|relay_log)' "$run/engine.conf" >"$run/new.conf"
    if [ $server = mysqld ]; then
        mysqld --defaults-file="$run/new.conf" --datadir=/data/new --skip-log-bin --initialize-insecure
    else
        mariadb-install-db --defaults-file="$run/new.conf" --datadir=/data/new --skip-test-db --skip-name-resolve \
            --auth-root-authentication-method=normal >/dev/null
    fi
}

has_data() {
    [ -d /data/db ]
}

# The master user can change any account, so each start restores Gantry's. Clients connect only after the file has run.
launch() {
    rm -rf /data/tmp "$run"/socket* "$run"/{attached,complete,position} && mkdir /data/tmp
    # A new standby begins as a copy of the primary, with its UUID.
    if [ "$role" = standby ] && [ ! -f "$standby_signal" ]; then rm -f /data/db/auto.cnf; fi
    require_data create_system_tables
    write_configuration "$(content /data/parameters)" >"$run/engine.conf"
    cat >"$run/init.sql" <<END
SET sql_log_bin = 0;
CREATE USER IF NOT EXISTS rdsadmin@localhost;
ALTER USER rdsadmin@localhost IDENTIFIED BY '' ACCOUNT UNLOCK;
GRANT ALL ON *.* TO rdsadmin@localhost WITH GRANT OPTION;
$(standby_account)
$(content /data/globals.sql)
END
    echo "$standby_name" >"$run/admitted"
    exec $server --defaults-file="$run/engine.conf" --init-file="$run/init.sql"
}

create_master() {
    $load_zones /usr/share/zoneinfo 2>/dev/null | sql --force mysql >/dev/null
    sql <<END
DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@'$HOSTNAME';
CREATE USER IF NOT EXISTS '$username'@'%' IDENTIFIED BY '${password//\'/\'\'}';
GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, RELOAD, PROCESS, REFERENCES, INDEX, ALTER, SHOW DATABASES,
    CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, REPLICATION CLIENT, CREATE VIEW, SHOW VIEW, CREATE ROUTINE,
    ALTER ROUTINE, CREATE USER, EVENT, TRIGGER ON *.* TO '$username'@'%' WITH GRANT OPTION;
${database:+CREATE DATABASE IF NOT EXISTS \`$database\`;}
END
}

# A variable that is read-only, or no longer set, changes with the next start.
set_variables() {
    local line value complaint current globals=''
    current=$(content /data/parameters)
    rm -f "$run/pending"
    while read -r line; do
        value=${line#*=}
        if [[ ! $value =~ ^[0-9]+(\.[0-9]+)?$ ]]; then value="'${value//\'/\'\'}'"; fi
        if [ -z "$line" ] || is_overridden "${line%%=*}"; then continue; fi
        if complaint=$(sql -e "SET GLOBAL ${line%%=*} = $value" 2>&1); then
            if [[ $line =~ ^(time_zone|character_set_|collation_) ]]; then globals+="SET GLOBAL ${line%%=*} = $value;"$'\n'; fi
        elif [[ $complaint =~ ERROR\ (1115|1231|1232|1273|1298) && ! -f $run/rejection ]]; then
            revert_parameters "${complaint##*$'\n'}"
            return 1
        elif ! grep -qxF -- "$line" "$run/started"; then
            touch "$run/pending"
        fi
    done <<<"$current"
    printf '%s' "$globals" | store /data/globals.sql
    while read -r line; do
        if [[ -n $line && $'\n'$current != *$'\n'"${line%%=*}="* ]]; then touch "$run/pending"; fi
    done <<<"$(content "$run/started")"
}

# The table holds what a standby must know when it takes over. No standby can exist before the table does.
create_state() {
    if [ -n "$(sql -e "SHOW TABLES IN mysql LIKE 'rds_state'")" ] && [ -n "$(stored password)" ]; then return; fi
    if [ ! -f /data/password.id ]; then create_master || return; fi
    sql -e "CREATE TABLE IF NOT EXISTS mysql.rds_state (name VARCHAR(20) PRIMARY KEY, value MEDIUMTEXT) ENGINE = InnoDB;
        INSERT IGNORE INTO mysql.rds_state VALUES ('password', 'id$(content /data/password.id)')" && sync -f /data
}

stored() {
    sql -e "SELECT value FROM mysql.rds_state WHERE name = '$1'"
}

# The master user may change its own password, so that is set only when the API has changed it.
set_master_password() {
    local quoted="'${password//\'/\'\'}'" statement
    # MariaDB logs only this form without the password.
    statement="SET PASSWORD FOR '$username'@'%' = PASSWORD($quoted)"
    if [ $server = mysqld ]; then statement="ALTER USER '$username'@'%' IDENTIFIED BY $quoted"; fi
    if [ "$(stored password)" = "id$password_id" ]; then return; fi
    # While this waits for the standby, nobody can log in, and neither can the standby.
    { [ "$synchronous" = false ] || is_streaming once; } && replicated_sql 2>/dev/null <<END
$statement;
FLUSH LOCAL PRIVILEGES;
REPLACE INTO mysql.rds_state VALUES ('password', 'id$password_id');
END
}

configure() {
    sql -e "$reload_tls" 2>/dev/null || return
    if [ "$role" = standby ]; then
        if [ "$synchronous" = false ]; then rm -f "$run"/{complete,position}; fi
    else
        take_over && set_commit_mode && create_state && set_master_password && mark_position || return
    fi
    set_variables
}

maintain() {
    if [ ! -f "$run/configured" ] && [ "$role" = standby ] || [ -z "$engine" ] || is_launching; then return; fi
    read_uptime
    if [ "$role" = standby ]; then
        watch_standby
    elif ((uptime >= ${next_check:-0})); then
        next_check=$((uptime + 2))
        watch_isolation
    fi
    if ((uptime >= ${next_cleanup:-0})) && [ -f "$run/configured" ]; then
        next_cleanup=$((uptime + 15))
        purge_logs
        if [ "$role/$has_standby" = primary/true ]; then record_events; fi
    fi
}

# The server's errors are answers too. The client's begin with 2.
# A change of an account that waits for a lost standby blocks all logins, which then use up the connections. Only
# a restart ends that. So "too many connections" is an answer only while the probes find that commits succeed.
answers() {
    local complaint text
    if complaint=$(time_limit=5 connect_limit=2 sql -e 'DO 0' 2>&1); then return; fi
    read_file "$run/commits"
    read_uptime
    [[ $complaint =~ ERROR\ [13-9] ]] && { [[ $complaint != *'ERROR 1040'* ]] || ((uptime - ${text:-0} <= 30)); }
}

report() {
    local rows
    if [ -f "$run/pending" ]; then say pending_restart=true; fi
    if [ "$role" = standby ]; then
        report_standby
    elif [ ! -f "$standby_signal" ] &&
        query "SELECT CONCAT('connections=', COUNT(*)) FROM information_schema.processlist WHERE host LIKE '%:%' AND user <> '$standby_user';"; then
        say ready=true "$rows"
        if [ "$has_standby" = true ] && is_streaming; then
            say streaming=true "synchronized=$synchronous"
        elif [[ $synchronous = true || ! -f $run/configured ]]; then
            return
        fi
        read_uptime
        echo "$uptime" 1<>"$run/commits"
    fi
}
