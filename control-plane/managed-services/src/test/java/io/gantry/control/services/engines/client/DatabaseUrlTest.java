package io.gantry.control.services.engines.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DatabaseUrlTest {
    @Test
    void aUrlMayHaveSeveralHostsAndAPasswordThatIsNotEncoded() {
        var url = DatabaseUrl.parse(
                " Postgres://app:a+b@c/d@db1,[::1]:6432/queues?sslmode=verify-full&sslrootcert=/etc/ca%20.pem\r\n");
        assertThat(url).hasToString("postgresql://db1,[::1]:6432/queues");
        assertThat(url.properties())
                .isEqualTo(Map.of(
                        "user", "app", "password", "a+b@c/d", "sslmode", "verify-full", "sslrootcert", "/etc/ca .pem"));
    }

    @Test
    void anyEncodedPasswordIsRead() {
        var random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            String password = random.ints(random.nextInt(20), 1, 0x200)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            String encoded = URLEncoder.encode(password, StandardCharsets.UTF_8).replace("+", "%20");
            assertThat(DatabaseUrl.parse("postgresql://app:" + encoded + "@db/queues")
                            .properties())
                    .containsEntry("password", password);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:postgresql://db/queues?password=secret, expected postgresql://",
        "postgresql://app:secret@db, expected postgresql://",
        "postgresql://app:secret%@db/queues, %25",
        "postgresql://app:secret@db/queues?socketFactory=x, sslmode and sslrootcert",
        "postgresql://app:secret@db/queues?sslmode=on, verify-full"
    })
    void anErrorNamesTheCauseAndNotThePassword(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DatabaseUrl.parse(text))
                .withMessageContaining(cause)
                .withMessageNotContaining("secret");
    }
}
