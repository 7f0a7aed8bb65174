package io.gantry.worker.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.network.OneTaskVpc;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.HostPortGuard;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
final class ProcessAwsvpcTest {
    private static final String ARN = "arn:aws:ecs:us-east-1:123456789012:task/demo/t1";

    @TempDir
    Path directory;

    private final BlockingQueue<AgentEvent> events = new LinkedBlockingQueue<>();

    private <T> T next(Class<T> type) throws InterruptedException {
        AgentEvent event = events.poll(30, TimeUnit.SECONDS);
        assertThat(event).isInstanceOf(type);
        return type.cast(event);
    }

    private String output(Mode mode, String script) throws Exception {
        AcsContainer container = AcsContainer.of("web", "host")
                .command(List.of("sh", "-c", script))
                .portMappings(List.of(new AcsContainer.PortMapping(8080, 8080, null, "tcp")))
                .build();
        AcsTask task = AcsTask.run(ARN, "web", "1")
                .networkMode("awsvpc")
                .containers(List.of(container))
                .build();
        var key = new ContainerKey(ARN, "web");
        Path processes = directory.resolve("processes");
        try (var vpc = new OneTaskVpc(mode, directory);
                var runtime = new ProcessRuntime(
                        processes,
                        OneTaskVpc.ENDPOINT,
                        ContainerNeeds.NONE,
                        vpc.networks().tasks(),
                        HostPortGuard.NONE,
                        events::add)) {
            runtime.create(new AgentAction.Create(key, task, container));
            assertThat(events.poll(200, TimeUnit.MILLISECONDS))
                    .as("before its VPC is known")
                    .isNull();
            vpc.describe(ARN);
            String id = next(AgentEvent.Created.class).runtimeId();
            runtime.start(new AgentAction.Start(key, id));
            assertThat(next(AgentEvent.Started.class).facts().bindings()).isEmpty();
            assertThat(next(AgentEvent.Exited.class).exit().code()).isZero();
            return Files.readString(processes.resolve(id).resolve("out"));
        }
    }

    @Test
    void aProcessRunsInItsTasksNetworkNamespace() throws Exception {
        String before = Files.readString(Path.of("/etc/resolv.conf"));

        assertThat(output(
                        Mode.ENFORCED,
                        "echo $PORT; cat /etc/resolv.conf; busybox wget -qO- http://$ENDPOINT; busybox ip -o -4 addr"))
                .startsWith("8080\nnameserver 10.9.0.2\nmetadata\n")
                .contains("inet 10.9.1.5/24");
        assertThat(Path.of("/etc/resolv.conf")).hasContent(before);
    }

    @Test
    void emulationUsesTheMachinesNetwork() throws Exception {
        assertThat(output(Mode.EMULATED, "echo $ENDPOINT; readlink /proc/self/ns/net"))
                .isEqualTo("127.0.0.1\n" + Files.readSymbolicLink(Path.of("/proc/self/ns/net")) + '\n');
    }
}
