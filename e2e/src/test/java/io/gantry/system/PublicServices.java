package io.gantry.system;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * What servers use of the internet, on one {@link Host}: a recursive resolver, Unbound, whose root zone stands for the
 * registrars and DNS providers; and an ACME authority, Pebble, which validates every order.
 */
final class PublicServices {
    private static final Duration CERTIFICATE_LIFETIME = Duration.ofMinutes(3);

    private static final String ROOT_ZONE = """
            $TTL 300
            . SOA root. admin.root. 1 3600 600 86400 5
            . NS root.
            """;

    private final Host host;

    PublicServices(Host host) throws IOException {
        this.host = host;
        Files.writeString(host.directory.resolve("unbound.conf"), unboundConfig());
        Files.writeString(host.directory.resolve("root.zone"), ROOT_ZONE);
        host.start(
                "unbound",
                "unbound",
                "-d",
                "-c",
                host.directory.resolve("unbound.conf").toString());
        Files.writeString(host.directory.resolve("pebble.json"), pebbleConfig());
        host.shell(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -addext subjectAltName=IP:%s -keyout directory.key -out directory.pem"
                        .formatted(host.address));
        host.start(
                "pebble",
                "env",
                "PEBBLE_VA_NOSLEEP=1",
                "PEBBLE_AUTHZREUSE=0",
                "pebble",
                "-config",
                "pebble.json",
                "-dnsserver",
                host.address + ":53");
        host.shell(
                "curl -fsS --retry 30 --retry-delay 1 --retry-connrefused --cacert directory.pem -o %s https://%s:15000/roots/0"
                        .formatted(root().getFileName(), host.address));
    }

    private String unboundConfig() {
        return """
                server:
                  interface: %s
                  access-control: 0.0.0.0/0 allow
                  username: ""
                  chroot: ""
                  directory: "%s"
                  pidfile: "unbound.pid"
                  use-syslog: no
                  module-config: "iterator"
                auth-zone:
                  name: "."
                  zonefile: "root.zone"
                  for-downstream: no
                """.formatted(host.address, host.directory);
    }

    private String pebbleConfig() {
        return """
                {"pebble": {"listenAddress": "%s:14000", "managementListenAddress": "%<s:15000", "httpPort": 80,
                 "certificate": "directory.pem", "privateKey": "directory.key", "certificateValidityPeriod": %d}}
                """.formatted(host.address, CERTIFICATE_LIFETIME.toSeconds());
    }

    /** The arguments of {@code --acme-directory} that name Pebble and trust its server. */
    String directoryArguments() {
        return "https://%s:14000/dir --acme-ca-file %s"
                .formatted(host.address, host.directory.resolve("directory.pem"));
    }

    /** The root of the certificates that Pebble issues. */
    Path root() {
        return host.directory.resolve("root.pem");
    }

    /** Takes lines of a zone file. */
    void addRecords(String records) throws IOException {
        Files.writeString(host.directory.resolve("root.zone"), records + '\n', StandardOpenOption.APPEND);
        long starts = count("unbound", "start of service");
        host.shell("kill -HUP $(cat unbound.pid)");
        Await.PROCESSES.until("Unbound has reloaded", () -> count("unbound", "start of service") > starts);
    }

    long orders() throws IOException {
        return count("pebble", "Added order");
    }

    long certificates() throws IOException {
        return count("pebble", "Issued certificate");
    }

    boolean validatedByHttp(String name) throws IOException {
        return count("pebble", "Attempting to validate w/ HTTP: http://" + name) > 0;
    }

    private long count(String program, String text) throws IOException {
        return Files.readAllLines(host.directory.resolve(program + ".log")).stream()
                .filter(line -> line.contains(text))
                .count();
    }
}
