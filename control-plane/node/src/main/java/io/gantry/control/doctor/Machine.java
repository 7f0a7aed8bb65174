package io.gantry.control.doctor;

import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.model.HostGuarantee;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.telemetry.ProbePlanner;
import io.gantry.control.services.ecs.core.schedule.NetworkGuarantees;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;

/**
 * A node or a worker, and its last report.
 *
 * @param id of the node or container instance
 * @param label such as {@code worker w1}
 * @param host a node's address; empty for a worker
 * @param port the first of a node's three ports
 * @param findings those of the report, and those that the nodes have made
 */
public record Machine(String id, String label, String host, int port, CheckReport report, List<Finding> findings) {

    public static Machine node(String id, String host, int port, CheckReport report, List<Finding> findings) {
        return new Machine(id, "node " + id, host, port, report, findings);
    }

    /** Adds the guarantees that the worker has not registered. */
    public static Machine worker(State root, Worker row, CheckReport report) {
        var findings = new ArrayList<>(report.findings());
        findings.addAll(RefusalFindings.of(root, row));
        for (HostGuarantee guarantee : HostGuarantee.values()) {
            if (!row.attributes().containsKey(guarantee.capability())
                    && (guarantee != HostGuarantee.TRAFFIC_ENCRYPTION
                            || (ProbePlanner.hasTunnel(row) && NetworkGuarantees.awsvpcRefusal(root, row) == null))) {
                findings.add(
                        HostCheck.GUARANTEES.warning(guarantee.description() + " is not enforced", remedy(guarantee)));
            }
        }
        String id = row.id().toString();
        return new Machine(
                id, "worker " + row.attributes().getOrDefault(Worker.NAME_ATTRIBUTE, id), "", 0, report, findings);
    }

    /** A worker without a session, of which the nodes have no report. */
    public static Machine disconnected(String id) {
        return new Machine(id, "worker " + id, "", 0, CheckReport.EMPTY, List.of(HostCheck.disconnected()));
    }

    private static String remedy(HostGuarantee guarantee) {
        String needed = switch (guarantee) {
            case VOLUME_ENCRYPTION -> "a container engine, cryptsetup-bin, xfsprogs and a kernel with dm-crypt";
            case EPHEMERAL_STORAGE -> "a container engine on the same machine";
            case TRAFFIC_ENCRYPTION -> "wireguard-tools and a kernel with WireGuard and IPv6";
        };
        if (guarantee == HostGuarantee.VOLUME_ENCRYPTION) {
            return "restart the worker as root, with %s; until then it gets no new encrypted volume, unless %s is waived"
                    .formatted(needed, guarantee.id());
        }
        return "restart the worker as root, with %s; to keep tasks that ask for it off such workers, add %s to the nodes' %s"
                .formatted(needed, guarantee.id(), HostGuarantee.SETTING);
    }
}
