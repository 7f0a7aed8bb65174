package io.gantry.common.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Shape.Structure;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.RegisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;

/** Any input is either rejected as the client's fault or read as a value that can be stored. */
@Fuzzing
class WireFuzzTest {
    private static final List<Class<?>> MODELS = List.of(
            RegisterTaskDefinitionRequest.class,
            CreateServiceRequest.class,
            DeploymentLifecycleHook.class,
            RegisterContainerInstanceRequest.class,
            SubmitTaskStateChangeRequest.class);
    private static final byte[] FORM =
            ("Action=AssumeRole&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fa&DurationSeconds=900"
                            + "&RoleSessionName=%E6%97%A5+x&Tags.member.1.Key=a&Tags.member.1.Value=b&Tags.member.2.Key=c"
                            + "&PolicyArns=&TransitiveTagKeys.member.1=a")
                    .getBytes(StandardCharsets.UTF_8);

    private final Fuzzer fuzzer = new Fuzzer();
    private final AtomicInteger accepted = new AtomicInteger();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jsonAndCbor(boolean cbor) {
        Json codec = cbor ? Json.CBOR : Json.TEXT;
        for (Class<?> model : MODELS) {
            Structure shape = Structure.of(model);
            fuzzer.run(
                    Fuzzer.ROUNDS / MODELS.size(),
                    random -> fuzzer.mutate(codec.write(new Samples(random.nextLong(), false, 0.3).of(model), shape)),
                    input -> check(input, shape, bytes -> codec.read(bytes, shape)));
        }
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS - 1);
    }

    @Test
    void forms() {
        Structure shape = Structure.of(AssumeRoleRequest.class);
        fuzzer.run(
                _ -> fuzzer.mutate(FORM),
                input -> check(
                        input,
                        shape,
                        bytes -> QueryReader.structure(Form.parse(text(bytes)).tree(), shape)));
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS - 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Authorization", "X-Amz-Date", "X-Amz-Content-Sha256", "X-Amz-Security-Token"})
    void signatureHeaders(String name) {
        var time = new VirtualTime();
        var verifier = new SigV4((key, _) -> key.equals("AKID") ? "secret" : null, time);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(SigV4Signer.sign(
                "POST",
                URI.create("http://localhost/"),
                Map.of(),
                FORM,
                "AKID",
                "secret",
                "token",
                "eu-west-1",
                "ecs",
                time.now()));
        headers.put("Host", "localhost");
        byte[] valid = headers.get(name).getBytes(StandardCharsets.UTF_8);
        fuzzer.run(_ -> fuzzer.mutate(valid), input -> {
            headers.put(name, text(input));
            try {
                assertThat(verifier.verify(new HttpRequest("POST", "/", null, headers::get, FORM)))
                        .isEqualTo(new Identity("AKID", "eu-west-1", "ecs"));
                accepted.incrementAndGet();
            } catch (WireException rejected) {
                assertThat(rejected).message().isNotBlank();
            }
        });
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS / 2);
    }

    private void check(byte[] input, Structure shape, Function<byte[], Object> reader) {
        Object value;
        try {
            value = reader.apply(input);
        } catch (WireException rejected) {
            assertThat(rejected).message().isNotBlank();
            return;
        }
        accepted.incrementAndGet();
        for (Json codec : List.of(Json.TEXT, Json.CBOR)) {
            assertThat(codec.read(codec.write(value, shape), shape)).isEqualTo(value);
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"f08da0bd", "f4908080", "f7bfbfbf"})
    void invalidFourByteSequencesAreRejected(String hex) {
        Structure shape = Structure.of(RegisterTaskDefinitionRequest.class);
        // {"cpu": text}
        byte[] json = HexFormat.of().parseHex("7b22637075223a22" + hex + "227d");
        byte[] cbor = HexFormat.of().parseHex("a16363707564" + hex);
        assertThatThrownBy(() -> Json.TEXT.read(json, shape)).isInstanceOf(WireException.class);
        assertThatThrownBy(() -> Json.CBOR.read(cbor, shape)).isInstanceOf(WireException.class);
    }

    @Test
    void anExponentBeyondBigDecimalIsRejected() {
        byte[] json = "{\"hookDetails\":1e9999999999}".getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> Json.TEXT.read(json, Structure.of(DeploymentLifecycleHook.class)))
                .isInstanceOf(WireException.class);
    }
}
