package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Finding.Severity;
import io.gantry.worker.docker.connection.FakeContainerEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ContainerEngineChecksTest {
    private final FakeContainerEngine engine = new FakeContainerEngine();
    private final ContainerEngineChecks checks = new ContainerEngineChecks(engine.client(Duration.ofSeconds(30)), true);

    ContainerEngineChecksTest() throws IOException {}

    @AfterEach
    void stop() {
        checks.close();
        engine.close();
    }

    private List<Finding> trust(int status, String body) {
        engine.on("POST /images/create", FakeContainerEngine.text(status, body.replace('\'', '"')));
        return checks.trust("192.0.2.1:8700");
    }

    @Test
    void anEngineThatHasStoppedIsNamed() {
        engine.close();
        assertThat(checks.engine(Severity.ERROR, _ -> {}))
                .extracting(Finding::message)
                .containsExactly("no container engine answers, so containers cannot run");
    }

    @Test
    void onlyAnOldDockerIsNamed() {
        var directories = new ArrayList<Path>();
        for (String version : List.of("19.03.13", "20.10.24+dfsg1", "5.4.2")) {
            engine.on(
                    "GET /info",
                    FakeContainerEngine.text(
                            200, "{\"ServerVersion\":\"%s\",\"DockerRootDir\":\"/d\"}".formatted(version)));
            assertThat(checks.engine(Severity.ERROR, directories::add)).hasSize(version.startsWith("19") ? 1 : 0);
        }
        assertThat(directories).containsOnly(Path.of("/d"));
    }

    @Test
    void aRegistryThatTheEngineDoesNotTrustIsNamed() {
        String error = "tls: failed to verify certificate: x509: certificate signed by unknown authority";
        for (List<Finding> findings : List.of(
                trust(500, "{'message':'" + error + "'}"),
                trust(200, "{'errorDetail':{'message':'%1$s'},'error':'%1$s'}".formatted(error)))) {
            assertThat(findings)
                    .extracting(Finding::message)
                    .containsExactly(
                            "the engine does not trust the registry at 192.0.2.1:8700 (x509: certificate signed by unknown authority)");
        }
        assertThat(trust(500, "{'message':'http: server gave HTTP response to HTTPS client'}"))
                .extracting(Finding::severity)
                .containsExactly(Severity.WARNING);
    }

    @Test
    void aRegistryThatAsksForALoginIsTrusted() {
        assertThat(trust(500, "{'message':'no basic auth credentials'}")).isEmpty();
        assertThat(engine.count("POST /images/create")).isOne();
    }
}
