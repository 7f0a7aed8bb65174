package io.gantry.launcher.options;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.text.Failure;
import java.net.URI;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which control plane a command is about: that of this machine, or one elsewhere. */
public final class RemoteOptions {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Mixin
    private final EndpointOptions endpoint = new EndpointOptions();

    @Mixin
    private final ChoiceOptions choice = new ChoiceOptions();

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            defaultValue = "default",
            description = "name or ARN of the cluster (default: ${DEFAULT-VALUE})")
    private String cluster = "default";

    public String cluster() {
        return cluster;
    }

    public Layout layout() {
        return home.layout();
    }

    /** Whether a control plane was named, so that nothing of this machine is meant. */
    public boolean elsewhere() {
        return endpoint.isNamed();
    }

    public Remote open() {
        Remote elsewhere = endpoint.open(layout(), choice);
        return choice.of(elsewhere == null ? Session.open(layout()).remote() : elsewhere);
    }

    /** Reads {@code host:port} or a whole URL. */
    public static URI node(String text) {
        try {
            URI uri = URI.create(text.contains("://") ? text : "http://" + text);
            boolean known = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (known && uri.getHost() != null) {
                return uri;
            }
        } catch (IllegalArgumentException malformed) {
            throw new Failure("'%s' is not a URL such as http://host:8700.".formatted(text), malformed);
        }
        throw new Failure("'%s' is not a URL such as http://host:8700.".formatted(text));
    }
}
