package io.gantry.worker.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RegistryMirrorTest {
    @Test
    void onlyImagesOfTheRegistryAreMapped() {
        RegistryMirror hub = RegistryMirror.parse("index.docker.io = https://harbor.test:8443/hub/");
        assertThat(hub.referenceOf("nginx")).isEqualTo("harbor.test:8443/hub/library/nginx:latest");
        assertThat(hub.referenceOf("docker.io/a/b:1@sha256:ab")).isEqualTo("harbor.test:8443/hub/a/b@sha256:ab");
        assertThat(hub.referenceOf("ghcr.io/a/b")).isNull();
    }

    @Test
    void aHostThatAnEngineWouldTakeForADockerHubUserIsRejected() {
        for (String text :
                List.of("docker.io", "docker.io=", "docker.io=harbor/hub.x", "hub=harbor.test", "a.b/c=d.e")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RegistryMirror.parse(text))
                    .withMessageContaining("REGISTRY=MIRROR");
        }
    }
}
