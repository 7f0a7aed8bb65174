package io.gantry.control.services.sqs.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;

/**
 * Creates the schema of a store, or brings it to this release's version. The missing scripts run in one transaction,
 * under a lock that nodes of all releases take. A newer schema is left as it is, and used unless it says that it is not
 * compatible.
 */
final class SchemaMigrations {
    /** The script at index N turns version N into version N + 1, and records that. */
    private static final List<String> SCRIPTS =
            List.of("schema.sql", "migration-2.sql", "migration-3.sql", "migration-4.sql");

    /** A script that waits for a table blocks the calls behind it, so it gives up early and is tried again. */
    private static final String BEGIN =
            "BEGIN; SELECT pg_advisory_xact_lock(hashtext('gantry_sqs')); SET LOCAL lock_timeout = '1s'";

    private SchemaMigrations() {}

    /** After a failure, the caller must close the connection. */
    static void migrate(Statement statement) throws SQLException, IOException {
        if (version(statement) >= SCRIPTS.size()) {
            return;
        }
        statement.execute(BEGIN);
        for (int version = version(statement); version < SCRIPTS.size(); version++) {
            try (InputStream in =
                    Objects.requireNonNull(SchemaMigrations.class.getResourceAsStream(SCRIPTS.get(version)))) {
                statement.execute(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        statement.execute("COMMIT");
    }

    /** Version 0 has no tables, and version 1 does not record its number. */
    private static int version(Statement statement) throws SQLException {
        if (!hasTable(statement, "schema_version")) {
            return hasTable(statement, "messages") ? 1 : 0;
        }
        try (ResultSet row = statement.executeQuery("SELECT version, min_version FROM schema_version")) {
            row.next();
            if (row.getInt("min_version") > SCRIPTS.size()) {
                throw new SQLException(
                        "Its schema has version %d, which is too new for this release (version %d). Upgrade this node."
                                .formatted(row.getInt("version"), SCRIPTS.size()));
            }
            return row.getInt("version");
        }
    }

    private static boolean hasTable(Statement statement, String name) throws SQLException {
        try (ResultSet rows = statement.executeQuery(
                "SELECT FROM pg_tables WHERE schemaname = 'gantry_sqs' AND tablename = '" + name + "'")) {
            return rows.next();
        }
    }
}
