package io.gantry.control.services.ecr;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecr.core.Manifest;
import io.gantry.control.services.ecr.document.LifecyclePolicy;
import io.gantry.control.services.ecr.document.ManifestParser;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecr.EcrClient;

/** Damaged input is accepted with a consistent result, or rejected with a cause. */
@Fuzzing
final class EcrParsersTest {
    private static final int ROUNDS = Fuzzer.rounds(500);
    private static final List<String> PIECES = List.of(
            "", "{", "}", "[", "]", "\"", ",", ":", "null", "-1", "1e99", "*", "/", "%", "\\", "é", "9".repeat(30));
    private static final String POLICY = """
            {"rules": [{"rulePriority": 1, "description": "old", "action": {"type": "expire"},
              "selection": {"tagStatus": "tagged", "tagPatternList": ["v*.0"], "countType": "sinceImagePushed", "countUnit": "days", "countNumber": 14}}]}""";

    private final Random random = new Random(7);

    private String damaged(String text) {
        int at = random.nextInt(text.length());
        return text.substring(0, at)
                + PIECES.get(random.nextInt(PIECES.size()))
                + text.substring(Math.min(text.length(), at + random.nextInt(3)));
    }

    private void check(String sample, Consumer<String> parse) {
        int rejected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            try {
                parse.accept(damaged(sample));
            } catch (IllegalArgumentException invalid) {
                assertThat(invalid)
                        .isExactlyInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(" ");
                rejected++;
            }
        }
        assertThat(rejected).isBetween(1, ROUNDS - 1);
    }

    @Test
    void lifecyclePolicies() {
        assertThat(LifecyclePolicy.parse("\uFEFF" + POLICY.replace("\n", "\r\n"))
                        .text())
                .isEqualTo(POLICY.replaceAll("\\s", ""));
        check(POLICY, text -> {
            String stored = LifecyclePolicy.parse(text).text();
            assertThat(LifecyclePolicy.parse(stored).text()).isEqualTo(stored);
        });
    }

    @Test
    void manifests() {
        for (String sample : List.of(RegistryClient.manifest("layer"), RegistryClient.index("child"))) {
            check(sample, text -> {
                Manifest manifest = ManifestParser.parse(text);
                assertThat(manifest.size()).isNotNegative();
                assertThat(Stream.concat(manifest.layers().stream(), manifest.children().stream()))
                        .isNotEmpty()
                        .allMatch(digest -> digest.length() == 71 && text.contains(digest));
            });
        }
    }

    @Test
    void requests() {
        var node = new TestNode();
        EcrClient ecr = node.client(EcrClient.builder());
        ecr.createRepository(r -> r.repositoryName("app"));
        var client = new RegistryClient(node, ecr);
        client.push("app", "layer", "1");
        List<String> paths = List.of(
                "app/manifests/1",
                "app/tags/list?n=1&last=0",
                "000000000000.us-east-1/app/blobs/" + RegistryClient.digest("layer"));
        for (int round = 0; round < ROUNDS; round++) {
            String path = "/v2/" + damaged(paths.get(round % paths.size()));
            assertThat(client.send("GET", path, "", "range", damaged("bytes=1-3"))
                            .status())
                    .as(path)
                    .isIn(200, 206, 400, 403, 404, 416);
        }
    }
}
