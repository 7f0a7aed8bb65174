package io.gantry.launcher.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.launcher.text.Failure;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The options of {@code init} and {@code join} that become settings. */
final class SetupOptionsTest {
    @TempDir
    Path root;

    private void assertRejected(Callable<Integer> command, String arguments, String message) {
        CommandLine.populateCommand(
                command,
                Stream.concat(Stream.of(arguments.split(" ")), Stream.of("--root", root.toString()))
                        .toArray(String[]::new));
        assertThatThrownBy(command::call).isInstanceOf(Failure.class).hasMessageContaining(message);
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void addressesAreStoredInTheirUsualForm() {
        var options = CommandLine.populateCommand(
                new AddressOptions(),
                "--balancer-addresses",
                " 127.0.0.2 ,[2001:DB8:0::5]=::1,",
                "--balancer-addresses=127.0.0.2",
                "--dns-listener",
                "127.0.0.2:5353");
        assertThat(options.validated())
                .isEqualTo(Map.of("balancer-addresses", "127.0.0.2,2001:db8::5=::1", "dns-listener", "127.0.0.2:5353"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WORKER | --balancer-addresses 127.0.0.2,192.0.2.5  | does not have the address 192.0.2.5. If NAT maps it to a local address, write 192.0.2.5=LOCAL
            WORKER | --balancer-addresses 2001:db8::5          | does not have the address 2001:db8::5
            WORKER | --balancer-addresses 127.0.0.2=192.0.2.5  | does not have the address 192.0.2.5
            WORKER | --balancer-addresses 127.0.0.0/24         | --balancer-addresses: expected one address
            WORKER | --balancer-addresses shop.example.com     | --balancer-addresses: expected one address
            WORKER | --balancer-addresses=                     | --balancer-addresses needs an address
            WORKER | --dns-listener 192.0.2.5                  | --dns-listener: this machine does not have
            WORKER | --dns-listener ::1                        | --dns-listener: expected one IPv4 address
            NODE   | --balancer-addresses 127.0.0.2            | --balancer-addresses is for workers
            """)
    void joinRejectsAnAddressBeforeItWritesAnything(JoinToken.Role role, String options, String message) {
        JoinToken token = JoinToken.generate(
                role, CertificateAuthority.generate(Instant.now()).certificate(), new SecureRandom());
        assertRejected(new JoinCommand(), "127.0.0.1:1 --token " + token.text() + ' ' + options, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --acme-email admin@example.com                                              | --acme-email needs
            --acme-directory https://ca.test/dir                                        | --acme-domains is missing
            --acme-directory ca.test --acme-domains a.test                              | --acme-directory must be an HTTPS URL
            --acme-directory https://ca.test --acme-domains *.a.test                    | --acme-domains: "*.a.test"
            --acme-directory https://ca.test --acme-domains a.test --acme-ca-file /none | --acme-ca-file
            --acme-directory https://ca.test --acme-domains a.test --acme-eab-key-id k --acme-eab-key-file /none | --acme-eab-key-file
            """)
    void initRejectsAnAuthorityBeforeItWritesAnything(String options, String message) {
        assertRejected(new InitCommand(), options, message);
    }
}
