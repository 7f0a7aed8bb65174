package io.gantry.launcher.admin;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape.Structure;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.client.WorkerKeys;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.task.TaskTables;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.DescribeContainerInstancesResponse;

/** Lists workers. */
@Command(
        name = "workers",
        description = "List the workers of a cluster, or manage their keys.",
        subcommands = {WorkerKeyCommands.Create.class, WorkerKeyCommands.ListKeys.class, WorkerKeyCommands.Revoke.class
        })
public final class WorkersCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Option(names = "--json", description = "print JSON, in the format of DescribeContainerInstances")
    private boolean json;

    @Override
    public Integer call() {
        Remote plane = remote.open();
        List<ContainerInstance> workers = plane.reader().workers(remote.cluster());
        if (json) {
            var reply = DescribeContainerInstancesResponse.builder()
                    .containerInstances(workers)
                    .build();
            byte[] text = Json.TEXT.write(reply, Structure.of(DescribeContainerInstancesResponse.class));
            System.out.println(TerminalText.lines(new String(text, StandardCharsets.UTF_8)));
        } else if (workers.isEmpty()) {
            System.err.println("There are no workers in this cluster.");
        } else {
            System.out.print(TaskTables.workers(workers));
            System.out.print(ShortText.statusReasons(workers));
        }
        if (!json) {
            printRevoked(plane);
        }
        return 0;
    }

    private void printRevoked(Remote plane) {
        List<WorkerKeys.Key> keys;
        try {
            keys = new WorkerKeys(plane.api()).list();
        } catch (ApiClient.RefusedException notAnOperator) {
            // Listing workers needs neither an operator's key nor a node that knows workers' keys.
            return;
        }
        keys.stream()
                .filter(key -> key.revoked()
                        && key.region().equals(plane.region())
                        && key.cluster().equals(ShortText.shortName(remote.cluster())))
                .forEach(key -> System.out.printf(
                        "%s (%s) was %s.%n",
                        key.name(), key.instance().isEmpty() ? key.id() : key.instance(), key.status()));
    }
}
