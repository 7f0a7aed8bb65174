package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.ImageReference;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** Derives who may call the host ports of a worker's tasks. Pure. */
public final class HostPortCallers {

    private HostPortCallers() {}

    /** The addresses from which a worker, its tasks and its balancers call other machines. */
    public static List<String> addressesOf(@Nullable Worker worker) {
        if (worker == null || worker.status() == Worker.Status.INACTIVE || FargatePool.isProxy(worker)) {
            return List.of();
        }
        Map<String, String> attributes = worker.attributes();
        return Stream.of(
                        Stream.ofNullable(HostAddress.of(worker)),
                        Stream.ofNullable(attributes.get(VpcNetwork.TUNNEL_ATTRIBUTE))
                                .map(tunnel -> tunnel.replaceFirst(":[0-9]+$", "")),
                        Stream.ofNullable(attributes.get(HostPortAccess.SOURCE_ATTRIBUTE)),
                        BalancerAddress.in(attributes).stream()
                                .flatMap(each -> Stream.of(each.published(), each.local())))
                .flatMap(each -> each)
                .distinct()
                // PutAttributes accepts any text.
                .filter(address -> IpRange.block(address + (address.contains(":") ? "/128" : "/32")) != null)
                .toList();
    }

    /** Whether tasks of a definition listen on their machine's own addresses. */
    public static boolean usesHostPorts(TaskDefinition definition) {
        NetworkMode mode = definition.networkMode();
        return mode != NetworkMode.AWSVPC
                && mode != NetworkMode.NONE
                && (sharesNetwork(definition)
                        || definition.containerDefinitions().stream()
                                .anyMatch(each -> !each.portMappings().isEmpty()));
    }

    /** The callers of such a task, in words. */
    public static String describe(View view, Worker worker, TaskDefinition definition) {
        String unfiltered = "any machine that the worker's own firewall admits";
        return switch (HostPortAccess.Mode.in(worker.attributes())) {
            case FILTERED ->
                Stream.of(
                                Stream.of("the installation's machines, tasks and load balancers"),
                                HostPortAccess.rangesIn(worker.attributes()).stream()
                                        .map(range -> "%s (%s)".formatted(range, HostPortAccess.SETTING)),
                                InstanceSecurityGroups.ingress(view, worker).stream()
                                        .map(HostPortCallers::describe))
                        .flatMap(each -> each)
                        .collect(Collectors.joining("; "));
            case LOOPBACK ->
                sharesNetwork(definition)
                        ? unfiltered + ", unless the task listens on the loopback"
                        : "the worker's own machine, on the loopback";
            case OPEN, UNAVAILABLE -> unfiltered;
            case null -> unfiltered;
        };
    }

    /** Whether its programs listen in the machine's own network, on addresses of their choice. */
    public static boolean sharesNetwork(TaskDefinition definition) {
        return definition.networkMode() == NetworkMode.HOST
                || definition.containerDefinitions().stream()
                        .anyMatch(each -> ImageReference.HOST.equals(each.image()));
    }

    private static String describe(VpcNetwork.Rule rule) {
        String ports = rule.fromPort() + (rule.toPort() > rule.fromPort() ? "-" + rule.toPort() : "");
        String traffic = switch (rule.protocol()) {
            case -1 -> "all ports";
            case 6 -> "TCP " + ports;
            case 17 -> "UDP " + ports;
            default -> "IP protocol " + rule.protocol();
        };
        return "%s on %s (security group)".formatted(rule.cidr(), traffic);
    }
}
