# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with supervisor.sh.
stop_signal=TERM

call() {
    REDISCLI_AUTH=$admin_password timeout 10 valkey-cli -e -s "$run/socket" --user gantry "$@"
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
bind 0.0.0.0
unixsocket $run/socket
aclfile $run/users.acl
END
    if [ "$tls" = required ]; then
        printf '%s\n' 'port 0' "tls-port $port" 'tls-auth-clients no' "tls-cert-file $run/server.crt" "tls-key-file $run/server.key"
    else
        echo "port $port"
    fi
}

launch() {
    require_data true
    exec valkey-server "$run/engine.conf"
}

# An error is an answer too.
answers() {
    call ping || [ $? != 124 ]
}

configure() {
    local line
    [ "$(call ping 2>/dev/null)" = PONG ] && call acl load >/dev/null || return
    if [ "$tls" = required ]; then call config set tls-cert-file "$run/server.crt" >/dev/null || return; fi
    rm -f "$run/pending"
    while read -r line; do
        if [ -n "$line" ] && [ "$(call config get "${line%%=*}" | tail -n 1)" != "${line#*=}" ]; then
            call config set "${line%%=*}" "${line#*=}" >/dev/null || touch "$run/pending"
        fi
    done <<<"$(settings "$(content /data/parameters)")"
}

report() {
    local name value
    if [ -f "$run/pending" ]; then echo pending_restart=true; fi
    call info clients memory persistence | while IFS=$':\r' read -r name value; do
        case $name:$value in
            loading:0) echo ready=true ;;
            connected_clients:*) echo "connections=$((value - 1))" ;;
            used_memory:*) echo "used_bytes=$value" ;;
        esac
    done
}
