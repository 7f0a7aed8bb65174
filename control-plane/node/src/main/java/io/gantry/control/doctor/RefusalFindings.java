package io.gantry.control.doctor;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.model.HostPortAccess;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.schedule.NetworkGuarantees;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.stream.Stream;

/** Reports the workers that {@link NetworkGuarantees} keeps tasks off. */
final class RefusalFindings {
    private static final int MAX_LISTED_TASKS = 10;

    private RefusalFindings() {}

    /** What a worker refuses, with the tasks that still run on it and would not start there again. */
    static List<Finding> of(State root, Worker worker) {
        return Stream.concat(
                        Stream.ofNullable(NetworkGuarantees.awsvpcRefusal(root, worker)),
                        worker.attributes().containsKey(HostPortAccess.LACKS_ATTRIBUTE)
                                ? Stream.of(Reason.HOST_PORT_FILTER)
                                : Stream.empty())
                .map(reason -> HostCheck.GUARANTEES.error(message(root, worker, reason), remedy(reason)))
                .toList();
    }

    private static String message(State root, Worker worker, Reason reason) {
        List<String> tasks = ClusterState.of(root)
                .everywhere()
                .flatMap(region -> region.aliveOn(worker.id()))
                .filter(task -> NetworkGuarantees.refusal(root, task.footprint(), worker) == reason)
                .map(task -> task.id().toString())
                .toList();
        String message = "the worker takes no %s: it %s"
                .formatted(
                        reason == Reason.HOST_PORT_FILTER ? "task with host ports" : "awsvpc task and no load balancer",
                        NetworkGuarantees.explain(reason, worker));
        return tasks.isEmpty()
                ? message
                : "%s; %d such tasks still run on it, and would not start there again (%s)"
                        .formatted(
                                message,
                                tasks.size(),
                                String.join(", ", tasks.subList(0, Math.min(tasks.size(), MAX_LISTED_TASKS))));
    }

    private static String remedy(Reason reason) {
        return switch (reason) {
            case SECURITY_GROUPS ->
                "run it as root, with iproute2, nftables, conntrack and util-linux; to do without security groups, set \"awsvpc: emulated\" on it";
            case HOST_PORT_FILTER ->
                "run it as root, with nftables; to leave its ports open to everyone, set \"%s: 0.0.0.0/0\" on it"
                        .formatted(HostPortAccess.SETTING);
            default -> "install wireguard-tools and a kernel with WireGuard and IPv6, and restart the worker";
        };
    }
}
