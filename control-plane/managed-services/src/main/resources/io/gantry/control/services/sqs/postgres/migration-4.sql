UPDATE schema_version SET version = 4;

-- This server's clock, kept within 15 s of the time that the calling node has set for the session, if any.
-- So a wrong clock of the server neither expires nor hides messages.
CREATE OR REPLACE FUNCTION now_ms() RETURNS bigint LANGUAGE sql AS $$
    SELECT greatest(
        nullif(current_setting('gantry.now_ms', true), '')::bigint - 15000,
        least(
            nullif(current_setting('gantry.now_ms', true), '')::bigint + 15000,
            (extract(epoch FROM clock_timestamp()) * 1000)::bigint))
$$;
