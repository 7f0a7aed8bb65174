package io.gantry.worker.doctor;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Finding.Severity;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.doctor.Probe;
import io.gantry.worker.docker.ContainerEngineChecks;
import io.gantry.worker.docker.connection.ContainerEngineDetector;
import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.network.NetworkSettings;
import io.gantry.worker.network.WireGuardIdentity;
import io.gantry.worker.runtime.Executables;
import io.gantry.worker.volume.CephChecks;
import io.gantry.worker.volume.CephSettings;
import io.gantry.worker.volume.Cryptsetup;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The checks of a worker's machine that need no other machine's help. They block.
 *
 * @param directories where the worker writes, its data directory first
 * @param nodes the worker's endpoints; empty if it has not joined
 * @param ceph null if the worker has no pool
 */
public record HostChecks(
        NetworkSettings.Mode awsvpc,
        ContainerEngineUse engine,
        List<Path> directories,
        List<URI> nodes,
        @Nullable CephSettings ceph) {

    /** Whether the worker needs Docker or Podman. */
    public enum ContainerEngineUse {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    private static KernelChecks kernel() {
        return new KernelChecks(Path.of("/"), Executables::find);
    }

    /** The checks that start no program. */
    public List<Finding> cheap() {
        var findings = new ArrayList<Finding>();
        var watched = new ArrayList<>(directories);
        if (engine != ContainerEngineUse.NONE) {
            findings.addAll(kernel().cgroups());
            Severity severity = engine == ContainerEngineUse.REQUIRED ? Severity.ERROR : Severity.WARNING;
            try (var checks = new ContainerEngineChecks()) {
                findings.addAll(checks.engine(severity, watched::add));
            }
        }
        findings.addAll(DiskChecks.space(watched));
        findings.addAll(DiskChecks.fsync(directories.getFirst(), DiskChecks.MAX_WORKER_FSYNC));
        return findings;
    }

    /** The checks that start programs, or make the container engine call the nodes. */
    public List<Finding> costly() {
        var findings = new ArrayList<Finding>();
        boolean root = Syscalls.isRoot();
        boolean networks = awsvpc == NetworkSettings.Mode.AUTO || awsvpc == NetworkSettings.Mode.ENFORCED;
        Severity severity = root && networks ? Severity.ERROR : Severity.WARNING;
        if (root) {
            findings.addAll(networks ? kernel().network(severity) : List.of());
            findings.addAll(kernel().devices());
            findings.addAll(kernel().encryption(WireGuardIdentity::unsupportedReason, Cryptsetup::isAvailable));
        } else {
            findings.add(HostCheck.KERNEL.warning(
                    "without root, the kernel's features can be neither checked nor used: awsvpc is emulated, and EBS volumes do not work",
                    "run Gantry as root"));
        }
        findings.addAll(new ToolChecks(Executables::find).run(severity));
        if (ceph != null) {
            findings.addAll(CephChecks.run(ceph));
        }
        if (!registries().isEmpty()) {
            try (var checks = new ContainerEngineChecks()) {
                registries().forEach(node -> findings.addAll(checks.trust(node)));
            }
        }
        return findings;
    }

    /** The registries that a container engine must be told to trust; Docker trusts the loopback. */
    public List<String> registries() {
        return engine == ContainerEngineUse.NONE
                        || (engine == ContainerEngineUse.OPTIONAL && !ContainerEngineDetector.isLikely())
                ? List.of()
                : nodes.stream()
                        .map(URI::getAuthority)
                        .filter(node -> !node.matches("(localhost|127\\.[0-9.]+)(:[0-9]+)?"))
                        .toList();
    }

    /** A probe of each endpoint on another machine. */
    public List<Probe> apiProbes() {
        return nodes.stream()
                .filter(node -> !LocalAddresses.isLocal(node.getHost()))
                .map(node ->
                        new Probe(Probe.Kind.API, LocalAddresses.sourceFor(node.getHost()), node.getHost(), port(node)))
                .toList();
    }

    private static int port(URI node) {
        return node.getPort() >= 0 ? node.getPort() : node.getScheme().equals("https") ? 443 : 80;
    }
}
