package io.gantry.launcher.host;

import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.JoinSettings;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.launcher.client.PinnedTrust;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.doctor.DoctorCommand;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.options.BalancerRangeOption;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.ShellText;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Founds an installation on this machine. */
@Command(
        name = "init",
        description = {
            "Create a multi-machine installation with TLS.",
            "Makes this machine the first node, and prints the commands that join other machines. If run again, it starts the node if it is stopped, and prints new tokens."
        })
public final class InitCommand implements Callable<Integer> {
    @Mixin
    private final HostOptions host = new HostOptions();

    @Mixin
    private final BalancerRangeOption balancers = new BalancerRangeOption();

    @Mixin
    private final HostChangeOptions changes = new HostChangeOptions();

    @Mixin
    private final AcmeOptions acme = new AcmeOptions();

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "the installation's home region, which never changes (default: ${DEFAULT-VALUE})")
    private String region = "us-east-1";

    @Override
    public Integer call() {
        region = region.strip().toLowerCase(Locale.ROOT);
        if (!AccountRegion.isRegion(region)) {
            throw new Failure("--region takes a region such as us-east-1, not '%s'.".formatted(region));
        }
        String range = balancers.validated();
        changes.validate();
        Map<String, String> shared = acme.validated();
        HostFiles files = host.files();
        files.locked(() -> init(files, range, shared));
        return 0;
    }

    private void init(HostFiles files, @Nullable String balancerRange, Map<String, String> shared) throws IOException {
        var progress = new Progress(System.out);
        HostService service = HostService.of(files, Kind.CONTROL_PLANE, progress);
        CertificateAuthority stored = files.tls().readAuthority();
        CertificateAuthority authority = stored != null ? stored : CertificateAuthority.generate(Instant.now());
        String pin = JoinToken.pinOf(authority.certificate());
        var node = new NodeSetup(files, service, new PinnedTrust(pin).client());
        if (files.isInstalled(Kind.CONTROL_PLANE, pin)) {
            if (!JoinSettings.of(node.config()).entrySet().containsAll(shared.entrySet())) {
                throw new Failure(
                        "This machine is a node already, with other ACME settings. Change them in %s on every node, and restart the nodes one at a time."
                                .formatted(files.config(Kind.CONTROL_PLANE)));
            }
            progress.done("this machine is a node already; its files stay as they are");
        } else if (Files.exists(files.config(Kind.WORKER))) {
            throw HostFiles.existing(files.config(Kind.WORKER));
        } else {
            byte[] statusToken = new byte[16];
            new SecureRandom().nextBytes(statusToken);
            node.write(
                    host.identity(null),
                    authority,
                    List.of(),
                    region,
                    HexFormat.of().formatHex(statusToken),
                    shared);
        }
        ControlPlaneConfig config = node.config();
        changes.applyForNode(files, config, List.of(), progress);
        node.start(config);
        var remote = new Remote(
                node.http(),
                List.of(NodeSetup.url(NodeSetup.address(config))),
                node.awaitReady(config),
                config.region());
        progress.done("the node %s is ready".formatted(config.node()));
        DoctorCommand.printFindings(files);
        System.out.println();
        TokenCommand.print(remote, JoinToken.Role.NODE, "default", TokenCommand.DEFAULT_LIFETIME, changes.peerOption());
        TokenCommand.print(
                remote,
                JoinToken.Role.WORKER,
                "default",
                TokenCommand.DEFAULT_LIFETIME,
                changes.peerOption() + (balancerRange == null ? "" : " --balancer-range " + balancerRange));
        System.out.printf(
                """
                To use the AWS CLI and gantry, here as root or elsewhere with copies of the two files:
                  export AWS_ENDPOINT_URL=%s
                  export AWS_DEFAULT_REGION=%s
                  export AWS_CA_BUNDLE=%s
                  export AWS_SHARED_CREDENTIALS_FILE=%s
                  aws ecs list-clusters
                """,
                remote.nodes().getFirst(),
                config.region(),
                ShellText.word(files.authority()),
                ShellText.word(config.rootCredentials()));
    }
}
