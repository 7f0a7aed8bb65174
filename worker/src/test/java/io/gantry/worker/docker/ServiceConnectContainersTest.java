package io.gantry.worker.docker;

import static io.gantry.worker.dataplane.OneTaskProxy.endpoint;
import static io.gantry.worker.docker.Engine.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.worker.dataplane.OneTaskProxy;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.network.OneTaskVpc;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("docker")
final class ServiceConnectContainersTest {
    /** Listens on the port of an alias, and records whether the alias was there at its start. */
    private static final AcsContainer WEB =
            shell(
                            "web",
                            "echo hello >/data/index.html; grep -cw back /etc/hosts >/data/first; exec httpd -f -p 8080 -h /data")
                    .build();

    @RegisterExtension private final Engine engine = new Engine();
    @TempDir Path directory;

    @Test
    void containersCallAliasesThatWereThereAndThatCameLater() throws Exception {
        AcsContainer caller =
                shell(
                                "caller",
                                "until grep -q db.shop /etc/hosts; do sleep 0.1; done; wget -qO- http://back:8080/first http://db.shop:5432/;"
                                        + " wget -qO- http://db.shop:8080/ 2>&1; wget -qO- http://back:8080/ 2>&1; true")
                        .build();
        try (var vpc = new OneTaskVpc(Mode.ENFORCED, directory)) {
            engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
            AcsTask task = engine.task(WEB, caller).networkMode("awsvpc").build();
            try (var proxy = new OneTaskProxy(vpc, task.arn(), directory)) {
                var back = endpoint("back", 8080, AppProtocol.HTTP, 8080);
                proxy.serve(back);
                vpc.describe(task.arn());
                engine.start(task, WEB);
                Engine.until("the server listens", () -> vpc.get(8080).endsWith("hello\n"));
                proxy.serve(endpoint("db.shop", 5432, AppProtocol.TCP, 9000), back);

                assertThat(engine.output(task, caller))
                        .isEqualTo(
                                "1\nhello\nwget: can't connect to remote host (127.255.0.2): Connection refused\nhello\n");
            }
        }
    }

    @Test
    void aWorkerThatEmulatesAwsvpcSaysWhyTheTaskFails() throws Exception {
        try (var vpc = new OneTaskVpc(Mode.EMULATED, directory)) {
            engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
            AcsTask task = engine.task(WEB).networkMode("awsvpc").build();
            try (var proxy = new OneTaskProxy(vpc, task.arn(), directory)) {
                proxy.serve();
                vpc.describe(task.arn());

                assertThat(engine.failure(task, WEB))
                        .startsWith("ResourceInitializationError: ")
                        .contains("Service Connect needs a worker that runs as root");
            }
        }
    }
}
