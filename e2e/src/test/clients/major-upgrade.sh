#!/usr/bin/env bash
# The manual's steps for a major version upgrade. The first argument is a command that stops the application.
# shellcheck disable=SC2154 # The caller sets old and new.
set -euo pipefail

# BEGIN
pg_dump "$old" --schema-only --no-publications | psql "$new" -v ON_ERROR_STOP=1
tables=$(psql "$old" -Atc "SELECT string_agg(relid::regclass::text, ',') FROM pg_stat_user_tables")
psql "$old" -c "CREATE PUBLICATION upgrade FOR TABLE $tables"
psql "$new" -v ON_ERROR_STOP=1 -v "old=$old" <<<"CREATE SUBSCRIPTION upgrade CONNECTION :'old' PUBLICATION upgrade"
until [ "$(psql "$new" -Atc "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")" = t ]; do sleep 1; done
# END
eval "$1"
# BEGIN
end=$(psql "$old" -Atc 'SELECT pg_current_wal_lsn()')
until [ "$(psql "$old" -Atc "SELECT confirmed_flush_lsn >= '$end' FROM pg_replication_slots WHERE slot_name = 'upgrade'")" = t ]; do sleep 1; done
psql "$old" -Atc "SELECT format('SELECT setval(%L, %s);', format('%I.%I', schemaname, sequencename), last_value)
  FROM pg_sequences WHERE last_value IS NOT NULL" | psql "$new" -v ON_ERROR_STOP=1
psql "$new" -c 'DROP SUBSCRIPTION upgrade' -c ANALYZE
# END
