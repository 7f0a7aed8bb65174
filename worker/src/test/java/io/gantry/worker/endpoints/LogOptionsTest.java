package io.gantry.worker.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainer.DockerConfig;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.endpoints.document.ContainerDocument;
import io.gantry.worker.endpoints.document.HostFacts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

final class LogOptionsTest {
    @ParameterizedTest
    @CsvSource({"job, job/web/00000000000000000000000000000001", "'', " + CapturedTask.WEB})
    void theMetadataOfAContainerNamesItsLogStream(String prefix, String stream) {
        LocalTask task = CapturedTask.state().tasks().get(CapturedTask.ARN);
        LocalContainer web = task.containers().getLast();
        String host = "{\"LogConfig\":{\"Type\":\"awslogs\",\"Config\":{\"awslogs-stream-prefix\":\"%s\"}}}"
                .formatted(prefix);
        AcsContainer spec = AcsContainer.of("web", "busybox:local")
                .dockerConfig(new DockerConfig(null, "{}", host))
                .build();

        JsonNode document = new ContainerDocument("demo", _ -> HostFacts.NONE)
                .version4(
                        task,
                        new LocalContainer(spec, web.phase(), web.run(), web.checkup(), null, web.told(), null, null));

        assertThat(document.at("/LogOptions/awslogs-stream").asString()).isEqualTo(stream);
    }
}
