package io.gantry.common.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.VirtualTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** The SDK's signer is the oracle for signed, chunked bodies. */
class S3PayloadTest {
    private final VirtualTime time = new VirtualTime();
    private final SigV4 verifier = new SigV4((_, _) -> "secret", time);

    private SignedRequest sign(byte[] data, boolean trailer) {
        return AwsV4HttpSigner.create()
                .sign(r -> r.identity(AwsCredentialsIdentity.create("AKIA", "secret"))
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.PUT)
                                .uri(URI.create("http://localhost/bucket/a/..//b%20c"))
                                .putHeader("Content-Length", "" + data.length)
                                .build())
                        .payload(ContentStreamProvider.fromByteArray(data))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                        .putProperty(AwsV4HttpSigner.CHUNK_ENCODING_ENABLED, true)
                        .putProperty(
                                AwsV4HttpSigner.CHECKSUM_ALGORITHM, trailer ? DefaultChecksumAlgorithm.CRC32C : null)
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, java.time.Clock.fixed(time.now(), ZoneOffset.UTC)));
    }

    private byte[] decode(SdkHttpRequest request, byte[] body) throws IOException {
        HttpRequest head = MemoryHttpClient.received(
                request.toBuilder().putHeader("host", "localhost").build(), new byte[0]);
        return S3Payload.of(
                        new S3Request(head, null),
                        new ByteArrayInputStream(body),
                        verifier.authenticateS3(head).chunks())
                .readAllBytes();
    }

    @Test
    @Fuzzing
    void aDamagedBodyIsRejectedOrDecodesToTheSameBytes() throws IOException {
        var random = new Random(1);
        int rounds = Fuzzer.rounds(300);
        int rejected = 0;
        for (int round = 0; round < rounds; round++) {
            var data = new byte[round < 2 ? 300_000 : random.nextInt(200)];
            random.nextBytes(data);
            SignedRequest signed = sign(data, round % 2 == 0);
            byte[] body = MemoryHttpClient.content(signed.payload().orElseThrow());
            assertThat(decode(signed.request(), body)).isEqualTo(data);

            int at = random.nextInt(body.length);
            body[at] ^= (byte) (1 + random.nextInt(255));
            try {
                assertThat(decode(signed.request(), random.nextBoolean() ? body : Arrays.copyOf(body, at)))
                        .isEqualTo(data);
            } catch (WireException | AwsServiceException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(rounds * 9 / 10);
    }

    @Test
    void anUnsignedAmzHeaderIsRejected() {
        SdkHttpRequest request = sign(new byte[0], false).request().toBuilder()
                .putHeader("x-amz-copy-source", "other/key")
                .build();
        assertThatThrownBy(() -> decode(request, new byte[0])).hasMessageContaining("not signed: x-amz-copy-source");
    }

    @Test
    void crcsHaveTheCatalogueCheckValuesWholeAndConcatenated() {
        Map.of(S3Checksum.CRC32, "cbf43926", S3Checksum.CRC32C, "e3069283", S3Checksum.CRC64NVME, "ae8b14860a799888")
                .forEach((algorithm, check) -> {
                    String expected =
                            Base64.getEncoder().encodeToString(HexFormat.of().parseHex(check));
                    assertThat(crc(algorithm, "123456789")).isEqualTo(expected);
                    assertThat(algorithm.concatenate(crc(algorithm, "1234"), crc(algorithm, "56789"), 5))
                            .isEqualTo(expected);
                });
    }

    private static String crc(S3Checksum algorithm, String text) {
        return Base64.getEncoder().encodeToString(algorithm.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
