package io.gantry.launcher.doctor;

import io.gantry.common.config.Settings;
import io.gantry.common.doctor.ClockSkew;
import io.gantry.common.doctor.Diagnosis;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.doctor.TcpProbes;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.NodeClients;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.WorkerChecks;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.doctor.DiskChecks;
import io.gantry.worker.doctor.HostChecks;
import io.gantry.worker.doctor.ListenerChecks;
import io.gantry.worker.network.NetworkSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Runs the checks for what a machine has, and adds what other machines have found about it. */
final class MachineChecks {

    private final List<String> subjects = new ArrayList<>();
    private final Set<Finding> findings = new LinkedHashSet<>();
    private final Set<String> checked = new HashSet<>();
    private final Set<String> ranHere = new HashSet<>();

    /** Checks the node and the worker of {@code init} and {@code join}; false if there is none. */
    boolean checkServices(HostFiles files) {
        Path node = files.config(Kind.CONTROL_PLANE);
        Path worker = files.config(Kind.WORKER);
        try {
            if (isConfigured(node)) {
                checkNode(NodeSettings.read(Settings.of(node, Map.of())));
            }
            if (isConfigured(worker)) {
                checkWorker(NodeSettings.readWorker(worker));
            }
        } catch (IOException unreadable) {
            throw new Failure("Cannot read " + unreadable.getMessage(), unreadable);
        }
        return Files.exists(node) || Files.exists(worker);
    }

    private static boolean isConfigured(Path file) {
        if (!Files.notExists(file) && !Files.isReadable(file)) {
            throw new Failure("No permission for %s: run this command as root.".formatted(file));
        }
        return Files.exists(file);
    }

    void checkUnjoined(HostFiles files) {
        subjects.add("a machine that has not joined");
        checkHost(new HostChecks(
                NetworkSettings.Mode.AUTO,
                HostChecks.ContainerEngineUse.OPTIONAL,
                List.of(files.data(Kind.WORKER)),
                List.of(),
                null));
    }

    /** Its members share the machine and one disk. */
    void checkLocalInstallation(Layout layout) {
        subjects.add("the installation in " + layout.home());
        Session session = Session.open(layout);
        Path data = layout.data(session.installation().controlPlane().getFirst());
        List<LocalProcess> workers = session.installation().workerMembers();
        if (workers.isEmpty()) {
            add(DiskChecks.space(List.of(data)), HostCheck.DISK);
        } else {
            checkHost(WorkerChecks.of(NodeSettings.readWorker(layout.config(workers.getFirst()))));
            workers.forEach(worker -> checkListeners(NodeSettings.readWorker(layout.config(worker))));
        }
        add(DiskChecks.fsync(data, DiskChecks.MAX_NODE_FSYNC), HostCheck.FSYNC);
        askNodes(() -> NodeDiagnosis.ask(session.api(), "findings", null), "run \"gantry up\"");
    }

    private void checkNode(ControlPlaneConfig config) throws IOException {
        subjects.add("node " + config.node());
        Path data = config.dataDirectory();
        add(DiskChecks.space(List.of(data)), HostCheck.DISK);
        add(DiskChecks.fsync(data, DiskChecks.MAX_NODE_FSYNC), HostCheck.FSYNC);
        TlsFiles tls = TlsFiles.in(data);
        boolean secure = tls.readMode().connectsWithTls();
        ApiClient api = NodeClients.of(
                List.of(URI.create("%s://%s:%d"
                        .formatted(
                                secure ? "https" : "http",
                                config.self().host(),
                                config.self().basePort()))),
                secure ? tls.certificate() : null,
                Credentials.read(config.rootCredentials()),
                config.region());
        askNodes(
                () -> NodeDiagnosis.ask(api, "findings", config.node()),
                "run \"systemctl start gantry-control-plane\", and read its log");
    }

    private void checkWorker(WorkerConfig config) throws IOException {
        subjects.add("a worker of the cluster " + config.cluster());
        HostChecks host = WorkerChecks.of(config);
        checkHost(host);
        checkListeners(config);
        TcpProbes.missed(host.apiProbes(), TcpProbes::connects)
                .forEach(probe -> findings.add(HostCheck.unreachable(probe)));
        ranHere.add(HostCheck.NODES.id());
        ApiClient api = NodeClients.of(config);
        askNodes(
                () -> {
                    long askedMillis = System.currentTimeMillis();
                    Diagnosis answer = NodeDiagnosis.ask(api, "own-findings", null);
                    add(
                            ClockSkew.check(askedMillis, answer.nowMillis(), System.currentTimeMillis(), "its node"),
                            HostCheck.CLOCK);
                    return answer;
                },
                "start the nodes, or correct the worker's endpoints, ca-file and key");
    }

    private void checkListeners(WorkerConfig config) {
        ListenerChecks listeners = WorkerChecks.listeners(config);
        if (listeners.applies()) {
            add(listeners.run(), HostCheck.LISTENERS);
        }
    }

    private void checkHost(HostChecks host) {
        add(host.costly(), HostCheck.KERNEL, HostCheck.TOOLS);
        add(host.cheap(), HostCheck.DISK, HostCheck.FSYNC);
        if (host.ceph() != null) {
            add(List.of(), HostCheck.CEPH);
        }
        if (host.engine() != HostChecks.ContainerEngineUse.NONE) {
            add(List.of(), HostCheck.CGROUPS, HostCheck.ENGINE);
        }
        if (!host.registries().isEmpty()
                && findings.stream().noneMatch(each -> each.check().equals(HostCheck.ENGINE.id()))) {
            add(List.of(), HostCheck.REGISTRY);
        }
    }

    /** What the worker has reported of the checks that ran here is older, and left out. */
    private void askNodes(Supplier<Diagnosis> call, String remedy) {
        try {
            Diagnosis answer = call.get();
            checked.add(HostCheck.NODES.id());
            List<Finding> remote = answer.findings().stream()
                    .map(Diagnosis.Entry::finding)
                    .filter(finding -> !ranHere.contains(finding.check()) || finding.equals(HostCheck.disconnected()))
                    .toList();
            findings.addAll(remote);
            checked.addAll(answer.passed());
        } catch (ApiClient.RefusedException | Failure failure) {
            findings.add(explain(String.valueOf(failure.getMessage()), remedy));
        }
    }

    private static Finding explain(String error, String remedy) {
        if (error.contains("Signature expired") || error.contains("Signature not yet current")) {
            return HostCheck.CLOCK.error(
                    "the clock differs from the node's by more than 5 minutes: " + error, ClockSkew.REMEDY);
        }
        if (error.contains("Only keys of the account")) {
            return HostCheck.NODES.warning(
                    "the nodes show no findings to a worker of another account",
                    "ask the installation's operator for the output of \"gantry status\"");
        }
        return HostCheck.NODES.error("cannot ask a node: " + error, remedy);
    }

    private void add(List<Finding> found, HostCheck... checks) {
        findings.addAll(found);
        for (HostCheck check : checks) {
            checked.add(check.id());
            ranHere.add(check.id());
        }
    }

    DoctorReport report() {
        return new DoctorReport(
                subjects,
                findings.stream()
                        .sorted(Comparator.comparing(Finding::severity))
                        .toList(),
                checked);
    }
}
