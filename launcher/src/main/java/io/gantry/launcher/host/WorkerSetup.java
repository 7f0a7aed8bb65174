package io.gantry.launcher.host;

import io.gantry.common.config.Settings;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Leftovers;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.network.BalancerFronts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DiscoverPollEndpointRequest;
import software.amazon.awssdk.services.ecs.model.DiscoverPollEndpointResponse;
import tools.jackson.databind.json.JsonMapper;

/** Writes the files of a machine's worker, starts it and waits for it. */
record WorkerSetup(HostFiles files, HostService service, HttpClient http) {

    void write(
            HostOptions.Identity self,
            X509Certificate authority,
            JoinClient.Grant grant,
            @Nullable String balancerRange,
            Map<String, String> more,
            boolean hasEngine)
            throws IOException {
        files.writeAuthority(authority);
        HostFiles.write(
                files.workerCredentials(),
                "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                        .formatted(grant.key().accessKey(), grant.key().secret()),
                HostFiles.PRIVATE);
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put(
                "endpoints",
                grant.addresses().stream()
                        .map(address -> NodeSetup.url(address).toString())
                        .toList());
        settings.put("ca-file", files.authority().toString());
        settings.put("credentials-file", files.workerCredentials().toString());
        settings.put("region", grant.region());
        settings.put("cluster", grant.cluster());
        settings.put("data-dir", files.data(Kind.WORKER).toString());
        if (hasEngine) {
            // With "auto", a boot at which the engine fails would run tasks as plain processes.
            settings.put("engine", "docker");
        }
        settings.put("awsvpc", "auto");
        settings.put("tunnel-address", self.ip().getHostAddress());
        if (balancerRange != null) {
            settings.put("balancer-range", balancerRange);
        }
        settings.putAll(more);
        files.writeConfig(Kind.WORKER, settings);
        service.progress().done("wrote %s for the worker %s".formatted(files.config(Kind.WORKER), self.name()));
    }

    /** Fails before anything is written, as the worker would not start. */
    static void requireKeepalived(@Nullable String balancerRange) {
        if (balancerRange != null && !BalancerFronts.isLoopback(balancerRange)) {
            try {
                BalancerFronts.keepalived();
            } catch (IOException missing) {
                throw new Failure("--balancer-range needs keepalived: " + missing.getMessage(), missing);
            }
        }
    }

    /** Fails if a value is given, and the worker's file has another. */
    void validateSetting(String name, @Nullable String value) {
        String stored = settings().raw(name.toUpperCase(Locale.ROOT).replace('-', '_'));
        if (value != null && (stored == null || !value.equals(stored.replace(", ", ",")))) {
            throw new Failure("This machine is a worker already. Set \"%s: %s\" in %s, and restart the worker."
                    .formatted(name, value, files.config(Kind.WORKER)));
        }
    }

    /** With "auto", a new engine would take over from processes that nothing then stops. */
    boolean mayUseEngine() {
        WorkerConfig config = NodeSettings.readWorker(files.config(Kind.WORKER));
        return switch (config.engine()) {
            case DOCKER -> true;
            case PROCESS -> false;
            case AUTO -> Leftovers.of(config).runningProcesses() == 0;
        };
    }

    private Settings settings() {
        return Settings.of(files.config(Kind.WORKER), Map.of());
    }

    /** Fails if the installation rejects the key that the worker has. */
    void validateKey(List<URI> nodes) {
        Credentials key = Credentials.read(settings().path("CREDENTIALS_FILE", files.workerCredentials()));
        if (key == null) {
            throw HostFiles.existing(files.config(Kind.WORKER));
        }
        try {
            new ApiClient(http, nodes, key, settings().text("REGION", "us-east-1"))
                    .call(
                            DiscoverPollEndpointRequest.builder()
                                    .cluster(settings().text("CLUSTER", "default"))
                                    .build(),
                            DiscoverPollEndpointResponse.class);
        } catch (ApiClient.RefusedException rejected) {
            throw new Failure(
                    "%s%nTo join as a new worker, stop the worker, delete %s and %s, and run this command again."
                            .formatted(rejected.getMessage(), files.config(Kind.WORKER), files.data(Kind.WORKER)),
                    rejected);
        }
    }

    /** Starts the worker, and returns the ARN of its container instance once it has registered. */
    String start() throws IOException {
        service.start();
        int port = settings().integer("INTROSPECTION_PORT", 51_678, 0, 65_535);
        if (port == 0) {
            throw new Failure(
                    "The worker is started. Its introspection-port is 0, so see with \"gantry workers\" whether it has registered.");
        }
        URI metadata = URI.create("http://127.0.0.1:%d/v1/metadata".formatted(port));
        return service.await("register", () -> {
            String page = HostService.get(http, HttpRequest.newBuilder(metadata));
            String arn = page == null
                    ? ""
                    : JsonMapper.shared()
                            .readTree(page)
                            .path("ContainerInstanceArn")
                            .asString("");
            return arn.isEmpty() ? null : arn;
        });
    }
}
