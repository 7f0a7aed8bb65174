package io.gantry.launcher.options;

import io.gantry.common.http.CaBundle;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How to reach a control plane elsewhere. */
public final class EndpointOptions {
    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            split = ",",
            description =
                    "nodes of a remote installation, tried in order (default: the local installation, else $AWS_ENDPOINT_URL)")
    private List<String> endpoints = new ArrayList<>();

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "CA certificate to trust for HTTPS (default: $GANTRY_CA_FILE or $AWS_CA_BUNDLE)")
    private @Nullable Path caFile;

    public boolean isNamed() {
        return !endpoints.isEmpty();
    }

    /** Null if the installation of this machine is meant. */
    public @Nullable Remote open(Layout layout, ChoiceOptions choice) {
        List<String> named = endpoints;
        String variable = System.getenv("AWS_ENDPOINT_URL");
        if (named.isEmpty()) {
            if (Installation.exists(layout) || variable == null || variable.isBlank()) {
                return null;
            }
            named = List.of(variable);
        }
        HttpClient http = authorities(caFile)
                .configure(HttpClient.newBuilder())
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(5))
                .build();
        List<URI> nodes = named.stream().map(RemoteOptions::node).toList();
        return new Remote(http, nodes, key(choice), chosenRegion());
    }

    /** The CA file that the option or the environment names. */
    public @Nullable Path caFile() {
        return caFile(caFile);
    }

    private static @Nullable Path caFile(@Nullable Path named) {
        return named != null
                ? named
                : Stream.of("GANTRY_CA_FILE", "AWS_CA_BUNDLE")
                        .map(System::getenv)
                        .filter(value -> value != null && !value.isBlank())
                        .findFirst()
                        .map(Path::of)
                        .orElse(null);
    }

    /** The authorities in a file, or in the one that the environment names. */
    public static CaBundle authorities(@Nullable Path named) {
        try {
            return CaBundle.read(caFile(named));
        } catch (IOException invalid) {
            throw new Failure("The CA file " + invalid.getMessage() + '.', invalid);
        }
    }

    private static Credentials key(ChoiceOptions choice) {
        Credentials named = choice.credentials();
        if (named != null) {
            return named;
        }
        String id = System.getenv("AWS_ACCESS_KEY_ID");
        String secret = System.getenv("AWS_SECRET_ACCESS_KEY");
        if (id == null || secret == null) {
            String file = System.getenv().getOrDefault("AWS_SHARED_CREDENTIALS_FILE", "");
            Credentials stored = file.isBlank() ? null : Credentials.read(Path.of(file));
            if (stored != null) {
                return stored;
            }
            throw new Failure(
                    "A control plane elsewhere needs a key: name a file with --credentials, or set"
                            + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE to a file that you may read.");
        }
        return new Credentials(id, secret);
    }

    private static String chosenRegion() {
        return Stream.of("GANTRY_REGION", "AWS_REGION", "AWS_DEFAULT_REGION")
                .map(System::getenv)
                .filter(value -> value != null && !value.isBlank())
                .findFirst()
                .orElse("us-east-1");
    }
}
