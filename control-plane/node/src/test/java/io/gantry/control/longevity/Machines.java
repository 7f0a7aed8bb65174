package io.gantry.control.longevity;

import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Machines that join with a key of their own. Every third launch fails once it has its key. */
final class Machines implements MachineProvider {
    final Set<String> running = new HashSet<>();
    TestNode node;
    int launches;

    @Override
    public int maxMachines() {
        return 4;
    }

    @Override
    public CompletableFuture<?> launch(
            AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data) {
        String cluster = machine.spec().cluster();
        running.add(machine.id());
        node.submit(new WorkerKeyCommand.Create(
                new InstallationIdentity.AccessKey(machine.id(), "secret"), machine.id(), cluster, false, null));
        if (++launches % 3 == 0) {
            return CompletableFuture.failedFuture(new IllegalStateException("no power"));
        }
        var id = new WorkerId(8, launches);
        node.submit(new WorkerKeyCommand.Register(
                machine.id(),
                new InstanceCommand.RegisterWorker(
                        id, false, cluster, Map.of(), List.of(), machine.size(), List.of(), null, List.of())));
        node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine) {
        running.remove(machine.id());
        return CompletableFuture.completedFuture(true);
    }
}
