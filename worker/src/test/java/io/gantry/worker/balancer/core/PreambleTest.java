package io.gantry.worker.balancer.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PreambleTest {
    private static Preamble read(byte[] bytes) throws IOException {
        return Preamble.read(new ByteArrayInputStream(bytes));
    }

    /** The first record of the JDK's client. */
    private static byte[] hello(String name) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(name.isEmpty() ? List.of() : List.of(new SNIHostName(name)));
        engine.setSSLParameters(parameters);
        ByteBuffer out = ByteBuffer.allocate(1 << 15);
        engine.wrap(ByteBuffer.allocate(0), out);
        return Arrays.copyOf(out.array(), out.position());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "GET / HTTP/1.1|Host: shop.test||; shop.test",
                "|GET / HTTP/1.1|X-Host: a|hOST:\tShop.test:8080 ||; Shop.test",
                "GET http://shop.test:80/a HTTP/1.1|Host: other.test||; shop.test",
                "GET /?to=http://other.test HTTP/1.1|Host: [::1]:80||; [::1]",
                "GET / HTTP/1.0||Host: body.test|; ''",
            })
    void aRequestNamesItsHost(String request, String host) throws IOException {
        for (String end : List.of("\r\n", "\n")) {
            assertThat(read(request.replace("|", end).getBytes(StandardCharsets.US_ASCII))
                            .name())
                    .isEqualTo(host);
        }
    }

    @Test
    void aClientHelloNamesItsServerHoweverItIsSplit() throws Exception {
        var random = new Random(1);
        for (int round = 0; round < 50; round++) {
            String name = round == 0 ? "" : "a".repeat(1 + random.nextInt(60)) + ".test";
            byte[] whole = hello(name);
            var split = new ByteArrayOutputStream();
            for (int at = 5; at < whole.length; ) {
                int length = Math.min(whole.length - at, 1 + random.nextInt(1 + round * 10));
                split.writeBytes(new byte[] {22, 3, 1, (byte) (length >> 8), (byte) length});
                split.write(whole, at, length);
                at += length;
            }
            assertThat(read(split.toByteArray())).isEqualTo(new Preamble(true, name, ""));
        }
    }

    @Fuzzing
    void anyBytesAreReadOrEndEarly() throws Exception {
        List<byte[]> valid = List.of(
                hello("shop.test"),
                "GET http://a:1/ HTTP/1.1\r\nHost: [::1]:80\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        var fuzzer = new Fuzzer();
        fuzzer.run(_ -> fuzzer.mutate(fuzzer.pick(valid)), bytes -> {
            try {
                assertThat(read(bytes).name().length()).isLessThan(bytes.length);
            } catch (IOException failure) {
                assertThat(failure).isInstanceOf(EOFException.class);
            }
        });
    }
}
