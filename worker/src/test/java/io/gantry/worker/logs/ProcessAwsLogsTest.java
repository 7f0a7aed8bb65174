package io.gantry.worker.logs;

import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.process.ProcessRuntime;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.InjectedEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

@Tag("not-quick")
final class ProcessAwsLogsTest extends AwsLogsRuntimeTest {
    @Override
    protected ContainerRuntime engine(Path directory, Consumer<AgentEvent> events) {
        return new ProcessRuntime(directory, InjectedEnvironment.NONE, events);
    }

    @Override
    protected String image() {
        return "host";
    }

    @Override
    protected boolean isRemoved(String runtimeId) {
        return !Files.exists(engineDirectory().resolve(runtimeId));
    }
}
