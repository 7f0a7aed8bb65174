# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with supervisor.sh.
stop_signal=TERM process_name=valkey-server
declare -A info

call() {
    REDISCLI_AUTH=$admin_password timeout "${time_limit:-10}" valkey-cli -e -s "$run/socket" --user gantry "$@"
}

# call_member ADDRESS COMMAND...
call_member() {
    local options=()
    if [ "$tls" = required ]; then options=(--tls --cacert "$run/authority.crt"); fi
    REDISCLI_AUTH=$admin_password timeout 2 valkey-cli -e "${options[@]}" -h "$1" -p "$port" --user gantry "${@:2}"
}

# Fills the array info, and counts in it the keys of all databases, and the replicas that keep up.
read_info() {
    local text name value
    text=$(call info clients memory persistence replication keyspace) || return
    info=([keys]=0 [replicas]=0)
    while IFS=$':\r' read -r name value; do
        if [[ $name == db[0-9]* && $value =~ ^keys=([0-9]+) ]]; then
            info[keys]=$((info[keys] + BASH_REMATCH[1]))
        elif [[ $name == slave[0-9]* && $value =~ state=online,.*lag=[0-2]([^0-9]|$) ]]; then
            info[replicas]=$((info[replicas] + 1))
        elif [ -n "$value" ]; then
            info[$name]=${value%$'\r'}
        fi
    done <<<"$text"
}

settings() {
    printf '%s\n' maxmemory-policy=volatile-lru "$1"
}

as_directives() {
    local line value
    while read -r line; do
        value=${line#*=}
        value=${value//\\/\\\\}
        if [ -n "$line" ]; then echo "${line%%=*} \"${value//\"/\\\"}\""; fi
    done <<<"$1"
}

# A server without a port exits once it has read its configuration.
accepts_parameters() {
    local output
    output=$(as_directives "$parameters" | timeout 10 valkey-server - --port 0 2>&1)
    if [[ $output == *'FATAL CONFIG'* ]]; then
        echo "${output##*>>>}"
        return 1
    fi
}

# Each line of the password is a token that is accepted; an empty one stands for no token.
password_rules() {
    local token
    if [[ $'\n'$1$'\n' == *$'\n\n'* ]]; then
        printf nopass
        return
    fi
    while read -r token; do printf '#%.64s ' "$(printf '%s' "$token" | sha256sum)"; done <<<"$1"
}

write_configuration() {
    cat >"$run/users.acl" <<END
user gantry on $(password_rules "$admin_password") ~* &* +@all
user default on $(password_rules "$password") ~* &* +@all -@admin -migrate +client +slowlog +monitor +lastsave +role
END
    cat <<END
$(as_directives "$(settings "$1")")
maxmemory $((memory_mib * 3 / 4))mb
dir /data/db
appendonly yes
save ""
protected-mode no
unixsocket $run/socket
aclfile $run/users.acl
primaryuser gantry
primaryauth "$admin_password"
repl-diskless-sync-delay 0
END
    # Nothing may connect until take_role has checked the data.
    if [ "$has_standby" = true ]; then echo 'bind 127.0.0.1'; else echo 'bind 0.0.0.0'; fi
    # Nothing listens on port 1, so a replica whose primary has no address keeps its data.
    if [ "$role" = standby ]; then echo "replicaof ${primary_address:-127.0.0.1} $((${#primary_address} > 0 ? port : 1))"; fi
    if [ "$tls" = required ]; then
        printf '%s\n' 'port 0' "tls-port $port" 'tls-auth-clients no' "tls-cert-file $run/server.crt" "tls-key-file $run/server.key" \
            "tls-ca-cert-file $run/authority.crt" 'tls-replication yes'
    else
        echo "port $port"
    fi
}

launch() {
    touch "$run/closed"
    if [ "$role" = standby ]; then mkdir -p /data/db; fi
    if [ -d /data/db ] || [ "$initialize" = true ]; then rm -f "$run/empty"; else touch "$run/empty"; fi
    require_data true
    exec valkey-server "$run/engine.conf"
}

# An error is an answer too.
answers() {
    call ping || [ $? != 124 ]
}

# A former primary that answers stops its writes, and hands over once this member has them all.
take_over() {
    local deadline=$((SECONDS + 5))
    if [ "${info[master_link_status]}" = up ] &&
        call_member "${info[master_host]}" failover to "$primary_address" "$port" timeout 3000; then
        while ((SECONDS < deadline)) && read_info && [ "${info[master_link_status]}" = up ]; do sleep 0.1; done
    fi
    call replicaof no one
}

# Replicas would copy a primary that has restarted without keys. It stays closed until there is a new epoch.
take_role() {
    local served=/data/served.$GANTRY_SERVER epoch=${stamp%%-*}
    read_info || return
    if [ "$role" = standby ]; then
        if [ -n "$primary_address" ]; then call replicaof "$primary_address" "$port" || return; fi
    elif [ "${info[role]}" != master ]; then
        take_over || return
    elif [[ $has_standby = true && -f $run/closed && ${info[keys]} = 0 && $(content "$served") = "$epoch" ]]; then
        touch "$run/empty"
        return 1
    fi
    if [[ $role/$has_standby = primary/true && $(content "$served") != "$epoch" ]]; then
        echo "$epoch" | store "$served" || return
    fi
    call config set bind 0.0.0.0 && rm -f "$run/closed" "$run/empty"
}

configure() {
    local line
    [ "$(call ping 2>/dev/null)" = PONG ] && call acl load >/dev/null || return
    if [ "$tls" = required ]; then call config set tls-cert-file "$run/server.crt" >/dev/null || return; fi
    take_role >/dev/null || return
    rm -f "$run/pending"
    while read -r line; do
        if [ -n "$line" ] && [ "$(call config get "${line%%=*}" | tail -n 1)" != "${line#*=}" ]; then
            call config set "${line%%=*}" "${line#*=}" >/dev/null || touch "$run/pending"
        fi
    done <<<"$(settings "$(content /data/parameters)")"
}

# A replica is following once it has copied a primary since its start, and receiving while it is connected.
report_replica() {
    say "offset=${info[slave_repl_offset]}"
    if [ "${info[master_link_down_since_seconds]}" != -1 ]; then say following=true; fi
    if [ "${info[master_link_status]}/${info[master_host]}" = "up/$primary_address" ]; then say receiving=true; fi
    if [ -n "$primary_address" ] && [ "$(call_member "$primary_address" ping)" = PONG ]; then say reaches_primary=true; fi
}

report() {
    if [ -f "$run/pending" ]; then say pending_restart=true; fi
    if [ -f "$run/empty" ] && [ "$role" = primary ]; then say empty=true; fi
    time_limit=120 read_info || return
    say "connections=$((info[connected_clients] - 1))"
    say "used_bytes=${info[used_memory]}"
    if [ "${info[loading]}" != 0 ] || [ -f "$run/closed" ]; then return; fi
    say ready=true
    say "keys=${info[keys]}"
    if [ "$role/${info[role]}" = standby/slave ]; then report_replica; else say "replicas=${info[replicas]}"; fi
}
