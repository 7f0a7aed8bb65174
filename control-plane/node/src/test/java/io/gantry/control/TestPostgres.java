package io.gantry.control;

import io.gantry.common.net.TestPorts;
import io.gantry.control.services.engines.client.DatabaseUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Debian's PostgreSQL on the loopback. It starts at its first use, and ends with the JVM, which holds its input open.
 */
public final class TestPostgres {
    private static final String SCRIPT = """
    set -e
    cd "$(mktemp -d)"
    trap 'rm -rf "$PWD"' EXIT
    cp -a "${GANTRY_TEST_TOOLS:-$HOME/.cache/gantry/test-tools}/postgresql/usr" .
    chmod 777 .
    echo 'p@ss w/rd' >password
    server() { LD_LIBRARY_PATH=$(echo "$PWD"/usr/lib/*-linux-gnu) $([ "$(id -u)" != 0 ] || echo setpriv --reuid=65534) usr/lib/postgresql/*/bin/"$1" "${@:2}"; }
    server initdb -N -U app -A scram-sha-256 --pwfile password --no-locale -E UTF8 data >/dev/null
    server pg_ctl -s -D data -l data/log -o "-h 127.0.0.1 -p $1 -k '' -N 500" start >/dev/null
    echo started
    read -r || server pg_ctl -s -D data -m immediate stop
    """;
    private static final int PORT = TestPorts.reserve();
    private static final Process SERVER = start();
    private static final AtomicInteger DATABASES = new AtomicInteger();

    private final String name = "test" + DATABASES.incrementAndGet();

    /** Creates an empty database. */
    public TestPostgres() {
        execute("postgres", "CREATE DATABASE " + name);
    }

    private static Process start() {
        try {
            Process server = new ProcessBuilder("bash", "-c", SCRIPT, "bash", Integer.toString(PORT))
                    .redirectErrorStream(true)
                    .start();
            String line = server.inputReader().readLine();
            if (!"started".equals(line)) {
                throw new IOException("PostgreSQL, which ./gantry test installs, did not start: " + line);
            }
            return server;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public DatabaseUrl url() {
        return DatabaseUrl.parse("postgresql://app:p%40ss%20w%2Frd@127.0.0.1:" + PORT + '/' + name);
    }

    /** Returns the first value of the statement's result, or null. */
    public String execute(String sql) {
        return execute(name, sql);
    }

    private static String execute(String database, String sql) {
        try (Connection connection = DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + PORT + '/' + database, "app", "p@ss w/rd");
                Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : null;
        } catch (SQLException failure) {
            throw new IllegalStateException(SERVER.isAlive() ? sql : "PostgreSQL has ended", failure);
        }
    }
}
