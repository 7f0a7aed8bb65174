package io.gantry.worker;

import io.gantry.common.acs.TcsMessage;
import io.gantry.common.config.Settings;
import io.gantry.common.http.CaBundle;
import io.gantry.common.model.HostAccess;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.Resources;
import io.gantry.worker.docker.image.ContainerEngineAuth;
import io.gantry.worker.docker.image.ImageSettings;
import io.gantry.worker.docker.image.PullBehavior;
import io.gantry.worker.docker.image.RegistryMirror;
import io.gantry.worker.efs.SharedDirectory;
import io.gantry.worker.endpoints.EndpointSettings;
import io.gantry.worker.endpoints.metrics.MetricsSettings;
import io.gantry.worker.lookup.LookupSettings;
import io.gantry.worker.network.HostPortSettings;
import io.gantry.worker.network.NetworkSettings;
import io.gantry.worker.session.AccessKey;
import io.gantry.worker.volume.VolumeSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a worker.
 *
 * @param endpoints of the control plane's nodes; any one will do
 * @param cluster name or ARN
 * @param dataDirectory of this worker alone
 * @param accessKey null to read it from {@code credentialsFile}
 * @param credentialsFile in the form of AWS' own; read again for each request
 * @param caFile certificate authorities to trust besides the JVM's; read at the start
 * @param resources what the machine offers to tasks
 * @param reservedPorts that tasks may not have
 * @param cleanupWait from the end of a task to the removal of its containers
 * @param local where containers and operators of the machine are served
 * @param images how images are pulled and cleaned up
 * @param lookups where files of variables and passwords of registries are
 * @param gpus ids of the graphics processors that the machine offers to tasks
 * @param network for tasks in network mode awsvpc
 * @param hostPortRanges who may call the host ports of tasks, besides the installation
 * @param forbidden what tasks may not have of this machine
 * @param allowsWorkerFaults whether an experiment may take the whole worker down
 * @param efs the shared file system that holds EFS file systems
 * @param volumes where EBS volumes are kept
 * @param metrics null if Prometheus is not served
 */
public record WorkerConfig(
        List<URI> endpoints,
        String cluster,
        String region,
        Path dataDirectory,
        @Nullable AccessKey accessKey,
        Path credentialsFile,
        @Nullable Path caFile,
        ContainerEngine engine,
        Map<String, String> attributes,
        Resources resources,
        Set<HostPort> reservedPorts,
        PullBehavior pullBehavior,
        Duration stopTimeout,
        Duration cleanupWait,
        EndpointSettings local,
        ImageSettings images,
        LookupSettings lookups,
        List<String> gpus,
        NetworkSettings network,
        List<IpRange> hostPortRanges,
        Set<HostAccess> forbidden,
        boolean allowsWorkerFaults,
        SharedDirectory efs,
        VolumeSettings volumes,
        @Nullable MetricsSettings metrics) {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_PULLS = 100;
    private static final int MAX_PULL_ATTEMPTS = 100;
    private static final String PREFIX = "GANTRY_";
    private static final List<String> NAMES = List.of(
            "ENDPOINTS",
            "CLUSTER",
            "REGION",
            "ZONE",
            "INSTANCE_TYPE",
            "DATA_DIR",
            "ACCESS_KEY_ID",
            "SECRET_ACCESS_KEY",
            "CREDENTIALS_FILE",
            "CA_FILE",
            "ENGINE",
            "ATTRIBUTES",
            "CAPACITY_PROVIDER",
            "CAPACITY_TYPE",
            "CPU",
            "MEMORY",
            "RESERVED_MEMORY",
            "RESERVED_PORTS",
            "IMAGE_PULL_BEHAVIOR",
            "STOP_TIMEOUT",
            "CLEANUP_WAIT",
            "METADATA_PORT",
            "METRICS_ADDRESS",
            "METRICS_TOKEN",
            "INTROSPECTION_PORT",
            "LINK_LOCAL_ENDPOINT",
            "ENDPOINT_DIR",
            "EFS_DIR",
            "VOLUME_DIR",
            "VOLUME_FREEZE_LIMIT",
            "CEPH_CONFIG",
            "CEPH_POOL",
            "GPUS",
            "ALLOW_PRIVILEGED",
            "ALLOW_HOST_MOUNTS",
            "ALLOW_HOST_NETWORK",
            "ALLOW_HOST_PROCESSES",
            "ALLOW_WORKER_FAULTS",
            "AWSVPC",
            "TUNNEL_ADDRESS",
            "TUNNEL_PORT",
            "TUNNEL_MTU",
            "PUBLIC_RANGE",
            "BALANCER_RANGE",
            "BALANCER_ADDRESSES",
            "DNS_LISTENER",
            "HOST_PORT_RANGES",
            "ENGINE_AUTH_TYPE",
            "ENGINE_AUTH_DATA",
            "IMAGE_PULL_INACTIVITY_TIMEOUT",
            "IMAGE_PULL_TIMEOUT",
            "IMAGE_PULLS",
            "IMAGE_PULL_ATTEMPTS",
            "IMAGE_CLEANUP_INTERVAL",
            "IMAGE_MINIMUM_CLEANUP_AGE",
            "IMAGES_DELETED_PER_CYCLE",
            "IMAGE_CLEANUP_EXCLUDE",
            "SECRETS_MANAGER_ENDPOINT",
            "S3_ENDPOINT",
            "ECR_ENDPOINT",
            "SHARE_AWS_CREDENTIALS",
            "ENGINE_AUTH_FILE",
            "REGISTRY_MIRRORS",
            "ENVIRONMENT_FILES_DIR");

    public WorkerConfig {
        endpoints = List.copyOf(endpoints);
        attributes = Map.copyOf(attributes);
        reservedPorts = Set.copyOf(reservedPorts);
        gpus = List.copyOf(gpus);
        forbidden = Set.copyOf(forbidden);
    }

    /** The choice of container runtime. */
    public enum ContainerEngine {
        /** Docker or Podman if one answers, processes otherwise. */
        AUTO,
        DOCKER,
        PROCESS
    }

    /**
     * Reads the settings from anything that knows them by their full names, such as {@code GANTRY_CLUSTER}.
     *
     * @throws io.gantry.common.config.SettingsException with everything that is wrong with them
     */
    public static WorkerConfig from(Function<String, @Nullable String> lookup) {
        Map<String, String> known = new TreeMap<>();
        for (String name : NAMES) {
            String value = lookup.apply(PREFIX + name);
            if (value != null) {
                known.put(PREFIX + name, value);
            }
        }
        return from(Settings.of(null, known));
    }

    /**
     * Reads the settings.
     *
     * @throws io.gantry.common.config.SettingsException with everything that is wrong with them
     */
    public static WorkerConfig from(Settings settings) {
        return settings.build(() -> read(settings));
    }

    private static WorkerConfig read(Settings settings) {
        String region = settings.region("REGION", "us-east-1");
        List<URI> endpoints = settings.list("ENDPOINTS", WorkerConfig::endpoint);
        Path data = settings.path("DATA_DIR");
        MetricsSettings metrics = MetricsSettings.from(settings);
        return new WorkerConfig(
                endpoints.isEmpty() ? List.of(URI.create("http://127.0.0.1:8700")) : endpoints,
                settings.text("CLUSTER", "default"),
                region,
                data,
                accessKey(settings),
                settings.path("CREDENTIALS_FILE", data.resolve("credentials")),
                CaBundle.file(settings),
                settings.choice("ENGINE", ContainerEngine.class, ContainerEngine.AUTO),
                attributes(settings, region, metrics),
                resources(settings),
                new HashSet<>(settings.list("RESERVED_PORTS", WorkerConfig::port)),
                settings.choice("IMAGE_PULL_BEHAVIOR", PullBehavior.class, PullBehavior.DEFAULT),
                settings.duration("STOP_TIMEOUT", Duration.ofSeconds(30)),
                settings.duration("CLEANUP_WAIT", Duration.ofHours(3)),
                new EndpointSettings(
                        settings.integer("METADATA_PORT", 51_679, 0, MAX_PORT),
                        settings.integer("INTROSPECTION_PORT", 51_678, 0, MAX_PORT),
                        settings.flag("LINK_LOCAL_ENDPOINT", true),
                        settings.path("ENDPOINT_DIR", Path.of("/run/gantry/endpoints"))),
                images(settings, data),
                new LookupSettings(
                        region,
                        service(settings, "SECRETS_MANAGER_ENDPOINT"),
                        service(settings, "S3_ENDPOINT"),
                        service(settings, "ECR_ENDPOINT"),
                        settings.list("ENVIRONMENT_FILES_DIR", text -> directory(settings.expand(text))),
                        settings.flag("SHARE_AWS_CREDENTIALS", false)),
                !settings.isSet("GPUS") ? Machine.gpus() : settings.list("GPUS", WorkerConfig::gpu),
                NetworkSettings.from(settings),
                HostPortSettings.ranges(settings),
                forbidden(settings),
                settings.flag("ALLOW_WORKER_FAULTS", true),
                settings.isSet("EFS_DIR")
                        ? new SharedDirectory(settings.path("EFS_DIR").toAbsolutePath())
                        : SharedDirectory.NONE,
                VolumeSettings.from(settings, data),
                metrics);
    }

    private static Set<HostAccess> forbidden(Settings settings) {
        return Arrays.stream(HostAccess.values())
                .filter(access -> !settings.flag("ALLOW_" + access.name(), true))
                .collect(Collectors.toSet());
    }

    private static ImageSettings images(Settings settings, Path data) {
        ImageSettings defaults = ImageSettings.defaults();
        return new ImageSettings(
                data.resolve("images.json"),
                settings.isSet("ENGINE_AUTH_FILE")
                        ? engineAuth(settings).withFile(settings.path("ENGINE_AUTH_FILE"))
                        : engineAuth(settings),
                settings.duration("IMAGE_PULL_INACTIVITY_TIMEOUT", defaults.inactivity()),
                settings.duration("IMAGE_PULL_TIMEOUT", defaults.limit()),
                settings.integer("IMAGE_PULLS", defaults.parallel(), 1, MAX_PULLS),
                settings.integer("IMAGE_PULL_ATTEMPTS", defaults.attempts(), 1, MAX_PULL_ATTEMPTS),
                defaults.firstPause(),
                new ImageSettings.Cleanup(
                        settings.duration(
                                "IMAGE_CLEANUP_INTERVAL", defaults.cleanup().interval()),
                        settings.duration(
                                "IMAGE_MINIMUM_CLEANUP_AGE", defaults.cleanup().minimumAge()),
                        settings.integer(
                                "IMAGES_DELETED_PER_CYCLE", defaults.cleanup().perRound(), 1, Integer.MAX_VALUE),
                        settings.list("IMAGE_CLEANUP_EXCLUDE", text -> text)),
                settings.list("REGISTRY_MIRRORS", RegistryMirror::parse));
    }

    private static ContainerEngineAuth engineAuth(Settings settings) {
        ContainerEngineAuth.Type type =
                settings.choice("ENGINE_AUTH_TYPE", ContainerEngineAuth.Type.class, ContainerEngineAuth.Type.DOCKER);
        String data = settings.raw("ENGINE_AUTH_DATA");
        if (data == null) {
            return ContainerEngineAuth.NONE;
        }
        try {
            return ContainerEngineAuth.of(type, data);
        } catch (IllegalArgumentException wrong) {
            settings.refuse("ENGINE_AUTH_DATA", String.valueOf(wrong.getMessage()));
            return ContainerEngineAuth.NONE;
        }
    }

    private static @Nullable URI service(Settings settings, String name) {
        String text = settings.raw(name);
        try {
            return text == null ? null : endpoint(text.replaceFirst("/+$", ""));
        } catch (IllegalArgumentException wrong) {
            settings.refuse(name, String.valueOf(wrong.getMessage()));
            return null;
        }
    }

    private static Path directory(Path path) {
        if (!path.isAbsolute()) {
            throw new IllegalArgumentException("expected the full path of a directory");
        }
        return path;
    }

    private static URI endpoint(String text) {
        try {
            URI uri = new URI(Settings.lowerCaseScheme(text));
            String scheme = uri.getScheme();
            if (uri.getHost() != null && ("http".equals(scheme) || "https".equals(scheme))) {
                return uri;
            }
        } catch (URISyntaxException notAnAddress) {
            throw new IllegalArgumentException("'" + text + "' is not a URL", notAnAddress);
        }
        throw new IllegalArgumentException("expected http://host:port, not '" + text + "'");
    }

    private static @Nullable AccessKey accessKey(Settings settings) {
        String id = settings.raw("ACCESS_KEY_ID");
        String secret = settings.raw("SECRET_ACCESS_KEY");
        if (id == null && secret == null) {
            return null;
        }
        if (id == null || secret == null) {
            settings.refuse(
                    id == null ? "ACCESS_KEY_ID" : "SECRET_ACCESS_KEY", "one half of the access key is missing");
            return null;
        }
        return new AccessKey(id, secret, null);
    }

    private static Map<String, String> attributes(Settings settings, String region, @Nullable MetricsSettings metrics) {
        Map<String, String> attributes = new TreeMap<>();
        attributes.put("ecs.availability-zone", settings.text("ZONE", region + 'a'));
        String type = settings.text("INSTANCE_TYPE", "");
        if (!type.isEmpty()) {
            attributes.put("ecs.instance-type", type);
        }
        capacity(settings, attributes);
        if (metrics != null) {
            attributes.put(TcsMessage.METRICS_ADDRESS_ATTRIBUTE, metrics.toString());
        }
        for (List<String> pair : settings.list("ATTRIBUTES", WorkerConfig::pair)) {
            attributes.put(pair.getFirst(), pair.getLast());
        }
        return attributes;
    }

    /** Adds the attributes for the capacity provider and type, where they are set. */
    private static void capacity(Settings settings, Map<String, String> attributes) {
        String provider = settings.raw("CAPACITY_PROVIDER");
        if (provider != null && !provider.matches("[A-Za-z0-9_-]{1,128}")) {
            settings.refuse("CAPACITY_PROVIDER", "expected the name of a capacity provider");
        } else if (provider != null) {
            attributes.put("gantry.capacity-provider", provider);
        }
        String type = settings.raw("CAPACITY_TYPE");
        type = type == null ? null : type.toLowerCase(Locale.ROOT).replace('_', '-');
        if (type != null && !type.equals("on-demand") && !type.equals("spot")) {
            settings.refuse("CAPACITY_TYPE", "expected on-demand or spot, not '" + type + "'");
        } else if (type != null) {
            attributes.put("gantry.capacity-type", type);
        }
    }

    private static List<String> pair(String text) {
        int equals = text.indexOf('=');
        if (equals <= 0) {
            throw new IllegalArgumentException("expected name=value, not '" + text + "'");
        }
        return List.of(
                text.substring(0, equals).strip(), text.substring(equals + 1).strip());
    }

    private static String gpu(String text) {
        if (!text.matches("[\\w:./-]{1,128}")) {
            throw new IllegalArgumentException("expected the id of a GPU, not '" + text + "'");
        }
        return text;
    }

    private static HostPort port(String typed) {
        String text = typed.toLowerCase(Locale.ROOT);
        if (!text.matches("\\d{1,5}(/(tcp|udp))?")) {
            throw new IllegalArgumentException("expected 8080 or 53/udp, not '" + text + "'");
        }
        HostPort port = HostPort.parse(text.contains("/") ? text : text + "/tcp");
        if (port.number() < 1 || port.number() > MAX_PORT) {
            throw new IllegalArgumentException("port " + text + " is out of range");
        }
        return port;
    }

    private static Resources resources(Settings settings) {
        Resources machine = Machine.total();
        int reservedMib = settings.mebibytes("RESERVED_MEMORY", 0, 0, machine.memoryMib());
        return new Resources(
                settings.integer("CPU", machine.cpuUnits(), 1, Integer.MAX_VALUE),
                settings.mebibytes("MEMORY", machine.memoryMib() - reservedMib, 1, Integer.MAX_VALUE));
    }
}
