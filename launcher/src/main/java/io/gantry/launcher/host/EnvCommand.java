package io.gantry.launcher.host;

import io.gantry.common.config.Settings;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.options.ChoiceOptions;
import io.gantry.launcher.options.EndpointOptions;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Failure;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints shell code that configures AWS clients. */
@Command(
        name = "env",
        description = {
            "Print shell code that points AWS clients at Gantry.",
            "Run: eval \"$(gantry env)\"",
            "It sets the endpoint, region, access key and, for HTTPS, the CA bundle, and unsets AWS_PROFILE and AWS_SESSION_TOKEN. It uses the local installation, else the node that \"gantry init\" or \"gantry join\" set up on this machine."
        })
public final class EnvCommand implements Callable<Integer> {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Mixin
    private final EndpointOptions endpoint = new EndpointOptions();

    @Mixin
    private final ChoiceOptions choice = new ChoiceOptions();

    @Option(names = "--root", paramLabel = "DIR", description = "use the node that was set up with this --root")
    private @Nullable Path root;

    @Override
    public Integer call() {
        Layout layout = home.layout();
        var files = new HostFiles(
                root == null ? Path.of("/") : root.toAbsolutePath().normalize());
        boolean hostNode =
                root != null || (!Installation.exists(layout) && Files.exists(files.config(Kind.CONTROL_PLANE)));
        if (hostNode && !endpoint.isNamed()) {
            print(hostNode(files), Files.exists(files.authority()) ? files.authority() : endpoint.caFile());
        } else {
            Remote remote = endpoint.open(layout, choice);
            print(remote == null ? Session.open(layout).remote() : remote, endpoint.caFile());
        }
        return 0;
    }

    private void print(Remote defaults, @Nullable Path caFile) {
        Remote remote = choice.of(defaults);
        System.out.print(new ClientEnvironment(remote.nodes().getFirst(), remote.region(), remote.credentials(), caFile)
                .shellCode());
    }

    private static Remote hostNode(HostFiles files) {
        Path file = files.config(Kind.CONTROL_PLANE);
        if (!Files.exists(file)) {
            throw new Failure("%s does not exist; \"gantry init\" creates it.".formatted(file));
        }
        if (!Files.isReadable(file)) {
            throw new Failure("No permission to read %s. Run: eval \"$(sudo gantry env)\"".formatted(file));
        }
        ControlPlaneConfig config = NodeSettings.read(Settings.of(file, Map.of()));
        Credentials credentials = Credentials.read(config.rootCredentials());
        if (credentials == null) {
            throw new Failure("Cannot read %s. Start the node, and run this command as root."
                    .formatted(config.rootCredentials()));
        }
        // A node that was installed by hand may not use TLS.
        String scheme = Files.exists(files.tls().certificate()) ? "https://" : "http://";
        return new Remote(
                HttpClient.newHttpClient(),
                List.of(URI.create(scheme + NodeSetup.address(config))),
                credentials,
                config.region());
    }
}
