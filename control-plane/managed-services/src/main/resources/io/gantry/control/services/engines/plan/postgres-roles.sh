# shellcheck shell=bash disable=SC2154 # It shares its variables with postgres.sh and supervisor.sh.
# Sets the passwords, and gives the master user the rights of RDS's, without access to files or programs.

# A trusted extension's objects belong to rdsadmin, so its script must grant the use of a wrapper.
trust_extensions() {
    local directory file wrapper
    for directory in /usr/share/postgresql/*/extension /opt/engine/share/extension; do
        for file in "$directory"/{bloom,dblink,earthdistance,pg_buffercache,pg_prewarm,pg_stat_statements,pgstattuple,postgres_fdw,vector}.control; do
            if [ -f "$file" ] && ! grep -q ^trusted "$file"; then printf '\ntrusted = true\n' >>"$file"; fi
        done
        for file in "$directory"/{dblink,postgres_fdw}--?.?.sql; do
            if [[ $file == */dblink--* ]]; then wrapper=dblink_fdw; else wrapper=postgres_fdw; fi
            if [ -f "$file" ] && ! grep -q rds_superuser "$file"; then
                printf '\n%s\n' "GRANT USAGE ON FOREIGN DATA WRAPPER $wrapper TO rds_superuser WITH GRANT OPTION;" >>"$file"
            fi
        done
    done
}

has_admin_password() {
    [ "$(sha256sum <<<"$admin_password")" = "$(content "$PGDATA/gantry.admin")" ]
}

# New or restored data gets the password before the engine starts. The master user can read its
# hash, and an MD5 hash would be enough to connect. The replication slots of restored data are the source's.
set_admin_password() {
    has_admin_password || {
        rm -rf "$PGDATA"/pg_replslot/*
        postgres --single "${quiet_options[@]}" -c exit_on_error=on -c password_encryption=scram-sha-256 rdsadmin \
            <<<"ALTER ROLE rdsadmin PASSWORD '${admin_password//\'/\'\'}'" >/dev/null &&
            sha256sum <<<"$admin_password" | store "$PGDATA/gantry.admin"
    }
}

# The master user may change its own password, so that is set only when the API has changed it.
set_master_password() {
    MASTER_PASSWORD=$password sql "$run" -v "master=$username" -v "id=$password_id" -1 -f - <<'END'
SELECT shobj_description('rdsadmin'::regrole, 'pg_authid') IS DISTINCT FROM :'id' AS changed \gset
\if :changed
\set password `printenv MASTER_PASSWORD`
ALTER ROLE :"master" LOGIN PASSWORD :'password';
COMMENT ON ROLE rdsadmin IS :'id';
\endif
END
}

# Writes only what is missing, so that it waits for no user's transaction afterwards.
# Before version 16, CREATEROLE may grant any role that is not a superuser. So the roles that reach
# files and programs lose their members, and become superusers.
grant_rights() {
    sql "$run" <<'SQL'
DO $$
DECLARE
    version int := current_setting('server_version_num')::int / 10000;
    unsafe oid[] := ARRAY(SELECT oid FROM pg_roles WHERE rolname ~ '^pg_(execute|read|write)_server_' AND NOT rolsuper);
    each text;
BEGIN
    IF version < 16 AND unsafe <> '{}' THEN
        LOCK pg_auth_members IN SHARE ROW EXCLUSIVE MODE;
        DELETE FROM pg_auth_members WHERE roleid = ANY (unsafe);
        UPDATE pg_authid SET rolsuper = true WHERE oid = ANY (unsafe);
    END IF;
    FOREACH each IN ARRAY '{rds_superuser,rds_replication}'::text[] LOOP
        IF to_regrole(each) IS NULL THEN EXECUTE format('CREATE ROLE %I', each); END IF;
    END LOOP;
    FOR each IN SELECT rolname FROM pg_roles granted WHERE rolname = ANY ('{rds_replication, pg_checkpoint,
        pg_create_subscription, pg_maintain, pg_monitor, pg_read_all_data, pg_read_all_settings, pg_read_all_stats,
        pg_signal_autovacuum_worker, pg_signal_backend, pg_stat_scan_tables, pg_use_reserved_connections, pg_write_all_data}')
        AND NOT pg_has_role(granted.oid, 'rds_superuser', 'MEMBER')
        AND NOT EXISTS (SELECT FROM pg_auth_members WHERE roleid = granted.oid AND member = 'rds_superuser'::regrole AND admin_option)
    LOOP
        EXECUTE format('GRANT %I TO rds_superuser WITH ADMIN OPTION', each);
    END LOOP;
    IF version >= 15 THEN
        FOREACH each IN ARRAY '{session_replication_role, deadlock_timeout, lc_messages, log_duration, log_error_verbosity,
            log_lock_waits, log_min_duration_statement, log_min_error_statement, log_min_messages, log_statement,
            log_temp_files, temp_file_limit, track_functions, track_io_timing}'::text[] LOOP
            IF NOT has_parameter_privilege('rds_superuser', each, 'SET WITH GRANT OPTION') THEN
                EXECUTE format('GRANT SET ON PARAMETER %I TO rds_superuser WITH GRANT OPTION', each);
            END IF;
        END LOOP;
    END IF;
END $$
SQL
}

# Before version 15, the schema public belongs to rdsadmin. Later databases inherit the new owner from template1.
grant_public_schemas() {
    local names name
    if (($(<"$PGDATA/PG_VERSION") >= 15)) || [ -f "$PGDATA/gantry.public" ]; then return; fi
    names=$(sql "$run" -c "SELECT datname FROM pg_database WHERE datallowconn AND datname <> 'rdsadmin'") || return
    while IFS= read -r name; do
        PGDATABASE=$name sql "$run" <<<"SELECT 'ALTER SCHEMA public OWNER TO rds_superuser' FROM pg_namespace
            WHERE nspname = 'public' AND nspowner = 'rdsadmin'::regrole \\gexec"
    done <<<"$names"
    touch "$PGDATA/gantry.public"
}

enables_logical_replication() {
    local pattern=$'\nrds[.]logical_replication=(1|on|true)\n'
    [[ $'\n'${1,,}$'\n' =~ $pattern ]]
}

# Roles do not inherit the attribute REPLICATION, so it follows their membership in rds_replication.
grant_replication() {
    sql "$run" <<'END'
SELECT format('ALTER ROLE %I %sREPLICATION', rolname, CASE WHEN rolreplication THEN 'NO' END) FROM pg_roles
WHERE NOT rolsuper AND rolreplication <> (rolcanlogin AND current_setting('wal_level') = 'logical'
    AND pg_has_role(oid, to_regrole('rds_replication'), 'USAGE')) \gexec
END
}
