package io.gantry.launcher.local;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.text.Failure;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a command needs to talk to a running installation. */
public final class Session {
    private final Installation installation;
    private final Supervisor supervisor;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    private final StatusPages pages = new StatusPages(http);

    public Session(Installation installation, Supervisor supervisor) {
        this.installation = installation;
        this.supervisor = supervisor;
    }

    public static Session open(Layout layout) {
        var supervisor = new Supervisor(layout, Distribution.own());
        return new Session(Installation.open(layout), supervisor);
    }

    public Installation installation() {
        return installation;
    }

    public Supervisor supervisor() {
        return supervisor;
    }

    public StatusPages pages() {
        return pages;
    }

    /** The first key pair that a node has written down; null as long as none has. */
    public @Nullable Credentials credentials() {
        for (LocalProcess node : installation.controlPlane()) {
            Credentials found = Credentials.read(installation.layout().credentials(node));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    public ApiClient api() {
        return remote().api();
    }

    /** The API of that very node. */
    ApiClient apiOf(LocalProcess node) {
        return new ApiClient(http, List.of(node.url()), knownCredentials(), region());
    }

    /** One that asks these nodes, whether or not they run. */
    public ApiClient api(List<URI> nodes) {
        return new ApiClient(http, nodes, knownCredentials(), region());
    }

    public Credentials knownCredentials() {
        Credentials credentials = credentials();
        if (credentials == null) {
            throw new Failure("There are no credentials in %s yet; did it ever come up?"
                    .formatted(installation.layout().home()));
        }
        return credentials;
    }

    public Remote remote() {
        Credentials credentials = knownCredentials();
        List<LocalProcess> running = supervisor.running(installation.controlPlane());
        if (running.isEmpty()) {
            throw new Failure("No node runs; \"gantry up\" starts them.");
        }
        return new Remote(http, running.stream().map(LocalProcess::url).toList(), credentials, region());
    }

    /** That the installation was founded with. */
    public String region() {
        return installation.region();
    }
}
