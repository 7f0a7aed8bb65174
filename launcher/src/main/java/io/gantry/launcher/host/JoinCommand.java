package io.gantry.launcher.host;

import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Membership;
import io.gantry.launcher.client.PinnedTrust;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.doctor.DoctorCommand;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.options.BalancerRangeOption;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.volume.Ceph;
import io.gantry.worker.volume.CephSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes this machine a node or a worker of an installation. */
@Command(
        name = "join",
        description = {
            "Add this machine to an installation as a node or worker.",
            "\"gantry init\" and \"gantry token\" print the full command. If run again, it completes the remaining steps and changes no setting. It prints each change to the host, and \"gantry leave\" undoes them."
        })
public final class JoinCommand implements Callable<Integer> {
    @Parameters(paramLabel = "NODE", arity = "1", split = ",", description = "HOST:PORT of existing nodes")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--token",
            required = true,
            paramLabel = "TOKEN",
            description = "join token, which determines whether this machine becomes a node or a worker")
    private String text = "";

    @Mixin
    private final HostOptions host = new HostOptions();

    @Mixin
    private final BalancerRangeOption balancers = new BalancerRangeOption();

    @Mixin
    private final AddressOptions served = new AddressOptions();

    @Option(
            names = "--ceph-config",
            paramLabel = "FILE",
            description = "Ceph's configuration file, to keep this worker's volumes in --ceph-pool")
    private @Nullable Path cephConfig;

    @Option(names = "--ceph-pool", paramLabel = "POOL", description = "RBD pool for new volumes")
    private @Nullable String cephPool;

    @Mixin
    private final HostChangeOptions changes = new HostChangeOptions();

    @Override
    public Integer call() {
        JoinToken token;
        try {
            token = JoinToken.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw new Failure(String.valueOf(malformed.getMessage()), malformed);
        }
        String range = balancers.validated();
        if (range != null && token.role() == JoinToken.Role.NODE) {
            throw new Failure("--balancer-range is for workers, but this is a node's token.");
        }
        if (changes.hasClients() && token.role() == JoinToken.Role.WORKER) {
            throw new Failure("--client-range is for nodes, but this is a worker's token.");
        }
        changes.validate();
        var settings = new TreeMap<>(served.validated());
        if (!settings.isEmpty() && token.role() == JoinToken.Role.NODE) {
            throw new Failure("--%s is for workers, but this is a node's token.".formatted(settings.firstKey()));
        }
        settings.putAll(cephSettings(token.role()));
        var client = new JoinClient(token, addresses);
        var progress = new Progress(System.out);
        HostFiles files = host.files();
        files.locked(() -> {
            switch (token.role()) {
                case NODE -> joinNode(client, HostService.of(files, Kind.CONTROL_PLANE, progress));
                case WORKER -> joinWorker(client, HostService.of(files, Kind.WORKER, progress), range, settings);
            }
        });
        DoctorCommand.printFindings(files);
        return 0;
    }

    /** Validates the options before anything is written. */
    private Map<String, String> cephSettings(JoinToken.Role role) {
        if (cephConfig == null && cephPool == null) {
            return Map.of();
        }
        if (cephConfig == null || cephPool == null || role == JoinToken.Role.NODE) {
            throw new Failure("--ceph-config and --ceph-pool go together, and with a worker's token.");
        }
        if (!CephSettings.isPoolName(cephPool)) {
            throw new Failure("--ceph-pool must have " + CephSettings.POOL_FORM + '.');
        }
        try {
            CephSettings ceph = Ceph.of(new CephSettings(cephConfig.toAbsolutePath(), cephPool))
                    .settings();
            return new TreeMap<>(Map.of("ceph-config", ceph.config().toString(), "ceph-pool", ceph.pool()));
        } catch (IOException invalid) {
            throw new Failure("--" + invalid.getMessage() + '.', invalid);
        }
    }

    private void joinNode(JoinClient client, HostService service) throws IOException {
        HostFiles files = service.files();
        var node = new NodeSetup(files, service, client.http());
        JoinClient.Grant grant = null;
        if (!files.isInstalled(Kind.CONTROL_PLANE, client.pin())) {
            HostOptions.Identity self = host.identity(client.handshake().localAddress());
            grant = client.redeem(self.name());
            grant.requireNoMember(self);
            node.write(
                    self, grant.authority(), grant.addresses(), grant.region(), grant.statusToken(), grant.settings());
        }
        ControlPlaneConfig config = node.config();
        Credentials rootKey = Credentials.read(config.rootCredentials());
        if (rootKey == null) {
            rootKey = (grant != null ? grant : client.redeem(config.node())).key();
        }
        List<String> members = grant == null ? List.of() : grant.addresses();
        changes.applyForNode(
                files,
                config,
                Stream.concat(client.nodes().stream(), members.stream().map(NodeSetup::url))
                        .toList(),
                service.progress());
        node.start(config);
        var membership =
                new Membership(new Remote(client.http(), client.nodes(), rootKey, config.region()), service.progress());
        if (membership
                .list()
                .path("nodes")
                .valueStream()
                .noneMatch(each -> each.path("id").asString("").equals(config.node()))) {
            membership.add(config.node(), NodeSetup.address(config));
        }
        node.awaitReady(config);
        service.progress().done("the node %s is ready, as one of %d".formatted(config.node(), membership.size()));
    }

    private void joinWorker(
            JoinClient client, HostService service, @Nullable String balancerRange, Map<String, String> settings)
            throws IOException {
        var worker = new WorkerSetup(service.files(), service, client.http());
        if (service.files().isInstalled(Kind.WORKER, client.pin())) {
            worker.validateKey(client.nodes());
            worker.validateSetting("balancer-range", balancerRange);
            settings.forEach(worker::validateSetting);
            if (worker.mayUseEngine()) {
                var _ = changes.provideEngine(service);
            }
        } else {
            WorkerSetup.requireKeepalived(balancerRange);
            PinnedTrust.Handshake handshake = client.handshake();
            HostOptions.Identity self = host.identity(handshake.localAddress());
            worker.write(
                    self,
                    handshake.authority(),
                    client.redeem(self.name()),
                    balancerRange,
                    settings,
                    changes.provideEngine(service));
        }
        changes.applyForWorker(service.files(), service.progress());
        service.progress().done("the worker is registered as " + worker.start());
    }
}
