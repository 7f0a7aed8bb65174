package io.gantry.control.config;

import io.gantry.common.config.Amount;
import io.gantry.common.config.Settings;
import io.gantry.common.model.HostGuarantee;
import io.gantry.control.admin.Peer;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.machines.MachinesConfig;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.gate.Throttling;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.engines.client.EngineSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Everything that can be set on a control-plane node.
 *
 * @param node its id, one of the peers'
 * @param peers who founds the control plane, this node included; later its log says who is in it
 * @param listen address to listen on
 * @param publicUrl where agents reach this node's API
 * @param dataDirectory of this node alone
 * @param region in all ARNs; counts when the installation is founded
 * @param account in all ARNs; counts when the installation is founded
 * @param rootCredentials file with the key pair that may do everything; read if it is there when the installation is
 *     founded, written otherwise
 * @param stoppedTaskRetention how long stopped tasks can still be described, from an hour to 30 days; the same on all
 *     nodes, as the leader's counts
 * @param nodeUrl where workers reach this very node, also if {@code publicUrl} leads to any of them
 * @param losses what becomes of workers that are silent; the same on all nodes, as the leader's counts
 * @param join {@code host:port} of members, for a new node that waits to be added instead of founding a control plane;
 *     empty otherwise
 * @param minFreeSpace bytes that must be free in {@code dataDirectory} for the node to start; below that it hands
 *     leadership over, and below a quarter of it, it stops; 0 for no such limit
 * @param functions addresses that are called for life-cycle hooks which name a function; the same on all nodes, as the
 *     leader's count
 * @param throttling how many requests there may be
 * @param records what this node remembers of the past
 * @param dnsDomain the domain of the names of new load balancers; null if they get none
 * @param requiredGuarantees as in {@link Policy}; the same on all nodes, as the leader's count
 * @param trafficEncryption as in {@link Policy}
 * @param acme null without an ACME authority; the same on all nodes
 */
public record ControlPlaneConfig(
        String node,
        List<Peer> peers,
        String listen,
        String publicUrl,
        Path dataDirectory,
        String region,
        String account,
        Auth auth,
        Iam iam,
        Timing timing,
        Timing scalingTiming,
        @Nullable String dnsDomain,
        List<String> skippedTypes,
        Path rootCredentials,
        Duration stoppedTaskRetention,
        String nodeUrl,
        Losses losses,
        List<String> join,
        long minFreeSpace,
        Map<String, URI> functions,
        Throttling throttling,
        Records records,
        StorageConfig storage,
        LimitsConfig limits,
        PrometheusConfig prometheus,
        MachinesConfig machines,
        TlsConfig tls,
        LogTiming raftTiming,
        List<HostGuarantee> requiredGuarantees,
        @Nullable Boolean trafficEncryption,
        @Nullable Boolean awsEndpoints,
        EngineSettings engines,
        @Nullable AcmeSettings acme) {
    private static final Duration MIN_RETENTION = Duration.ofHours(1);
    private static final Duration MAX_RETENTION = Duration.ofDays(30);

    private static final int MAX_DOMAIN_LENGTH = 200;
    private static final Pattern DOMAIN = Pattern.compile("([a-z0-9][a-z0-9-]{0,62}\\.)*[a-z][a-z0-9-]{0,62}");

    public ControlPlaneConfig {
        peers = List.copyOf(peers);
        join = List.copyOf(join);
        requiredGuarantees = List.copyOf(requiredGuarantees);
        functions = Map.copyOf(functions);
    }

    /**
     * What becomes of workers that are silent.
     *
     * @param disconnectedAfter from 5 s to 10 min
     * @param lostAfterMillis as in {@link Policy}
     * @param fencing which service tasks are fenced
     */
    public record Losses(Duration disconnectedAfter, long lostAfterMillis, Fencing fencing) {
        public static final Losses DEFAULT = new Losses(Duration.ofSeconds(15), 60_000, Fencing.AUTO);

        private static final Duration MIN_DELAY = Duration.ofSeconds(5);
        private static final Duration MAX_DELAY = Duration.ofMinutes(10);

        private static @Nullable Long lostAfterMillis(String text) {
            Duration after = Amount.duration(text);
            return DisconnectPolicy.parse(after == null ? text.toLowerCase(Locale.ROOT) : after.toSeconds() + "s");
        }

        private static Losses from(Settings settings) {
            Duration disconnected = settings.duration("WORKER_DISCONNECTED_AFTER", DEFAULT.disconnectedAfter);
            if (disconnected.compareTo(MIN_DELAY) < 0 || disconnected.compareTo(MAX_DELAY) > 0) {
                settings.refuse("WORKER_DISCONNECTED_AFTER", "must be from 5s to 10m");
            }
            Long lost = lostAfterMillis(settings.text("WORKER_LOST_AFTER", "60s"));
            if (lost == null) {
                settings.refuse("WORKER_LOST_AFTER", "must be never, or from 10s to 24h");
            }
            settings.refuseRemoved(
                    "WORKER_ON_RETURN",
                    "In place of stop-returned, set \"fencing: all\". In place of keep-returned, tag each service that must not be fenced with gantry:fencing=off");
            Fencing fencing = settings.choice("FENCING", Fencing.class, DEFAULT.fencing);
            return new Losses(disconnected, lost == null ? DEFAULT.lostAfterMillis : lost, fencing);
        }
    }

    /**
     * What a node remembers of the past beside the state.
     *
     * @param eventRetention how long events are kept, from 10 min to 90 days
     * @param eventSpace how many bytes they may take on the disk
     * @param auditRetention how long audit records are kept, from 1 day on
     */
    public record Records(Duration eventRetention, long eventSpace, Duration auditRetention) {
        public static final Records DEFAULT = new Records(Duration.ofDays(7), 1L << 30, Duration.ofDays(90));

        private static final Duration MIN_EVENTS = Duration.ofMinutes(10);
        private static final Duration MAX_EVENTS = Duration.ofDays(90);
        private static final long LEAST_SPACE = 1 << 20;

        private static Records from(Settings settings) {
            Duration events = settings.duration("EVENT_RETENTION", DEFAULT.eventRetention);
            if (events.compareTo(MIN_EVENTS) < 0 || events.compareTo(MAX_EVENTS) > 0) {
                settings.refuse("EVENT_RETENTION", "must be from 10m to 90d");
            }
            long space = settings.size("EVENT_SPACE", DEFAULT.eventSpace);
            if (space < LEAST_SPACE) {
                settings.refuse("EVENT_SPACE", "must be 1m or more");
            }
            Duration audit = settings.duration("AUDIT_RETENTION", DEFAULT.auditRetention);
            if (audit.toDays() < 1) {
                settings.refuse("AUDIT_RETENTION", "must be 1d or more");
            }
            return new Records(events, space, audit);
        }
    }

    /** Which service tasks stop when their worker cannot reach a quorum. */
    public enum Fencing {
        /** Those of which a second copy would be wrong. */
        AUTO,
        ALL
    }

    /** Whether a task starts if one of its roles does not exist. */
    public enum Iam {
        LENIENT,
        STRICT
    }

    /** Whether requests have to be signed. */
    public enum Auth {
        SIGV4,
        NONE
    }

    /**
     * Reads the settings.
     *
     * @throws io.gantry.common.config.SettingsException with everything that is wrong with them
     */
    public static ControlPlaneConfig from(Settings settings) {
        return settings.build(() -> read(settings));
    }

    private static ControlPlaneConfig read(Settings settings) {
        String node = settings.text("NODE_ID", "n1");
        List<Peer> peers = settings.list("PEERS", Peer::parse);
        List<String> join = settings.list("JOIN", ControlPlaneConfig::member);
        List<Peer> address = settings.list("ADDRESS", text -> Peer.parse(node + '=' + text));
        if (peers.stream().map(Peer::id).distinct().count() < peers.size()) {
            settings.refuse("PEERS", "has the same id twice");
        }
        if (address.size() > 1) {
            settings.refuse("ADDRESS", "must be one");
        }
        if (!address.isEmpty() && (peers.isEmpty() || !join.isEmpty())) {
            peers = address;
        } else if (peers.isEmpty()) {
            peers = List.of(new Peer(node, "127.0.0.1", Peer.DEFAULT_BASE_PORT));
        }
        Peer self = peers.stream()
                .filter(peer -> peer.id().equals(node))
                .findFirst()
                .orElse(null);
        if (self == null) {
            settings.refuse("NODE_ID", "'" + node + "' is not one of the peers " + peers);
            self = peers.getFirst();
        }
        if (!join.isEmpty()) {
            peers = List.of(self);
        }
        Path data = settings.path("DATA_DIR");
        String account = settings.text("ACCOUNT", "000000000000");
        if (!account.matches("\\d{12}")) {
            settings.refuse("ACCOUNT", "expected 12 digits, not '" + account + "'");
        }
        List<HostGuarantee> required = settings.list("REQUIRED_GUARANTEES", HostGuarantee::parse);
        Timing timing = settings.choice("TIMING", Timing.class, Timing.FAST);
        return new ControlPlaneConfig(
                node,
                peers,
                settings.text("LISTEN", self.host()),
                settings.url("PUBLIC_URL", self.url()),
                data,
                settings.region("REGION", "us-east-1"),
                account,
                settings.choice("AUTH", Auth.class, Auth.SIGV4),
                settings.choice("IAM", Iam.class, Iam.LENIENT),
                timing,
                settings.choice("SCALING_TIMING", Timing.class, timing),
                dnsDomain(settings),
                settings.list("SKIPPED_RESOURCE_TYPES", ControlPlaneConfig::resourceType),
                settings.path("ROOT_CREDENTIALS", data.resolve("root-credentials")),
                retention(settings),
                settings.url("NODE_URL", self.url()),
                Losses.from(settings),
                join,
                settings.size("MIN_FREE_SPACE", CommandLog.DEFAULT_MIN_FREE_BYTES),
                functions(settings),
                Throttling.of(settings.list("THROTTLING", text -> Throttling.parse(text.toLowerCase(Locale.ROOT)))),
                Records.from(settings),
                StorageConfig.from(settings, data),
                LimitsConfig.from(settings),
                PrometheusConfig.from(settings, account),
                MachinesConfig.from(settings),
                TlsConfig.from(settings),
                ElectionConfig.from(settings),
                required,
                trafficEncryption(settings, required),
                settings.raw("AWS_ENDPOINTS") == null ? null : settings.flag("AWS_ENDPOINTS", true),
                EnginesConfig.from(settings),
                AcmeConfig.from(settings));
    }

    /** Requiring the guarantee turns encryption on. */
    private static @Nullable Boolean trafficEncryption(Settings settings, List<HostGuarantee> required) {
        boolean isRequired = required.contains(HostGuarantee.TRAFFIC_ENCRYPTION);
        boolean enabled = settings.flag("TRAFFIC_ENCRYPTION", isRequired);
        if (isRequired && !enabled) {
            settings.refuse("TRAFFIC_ENCRYPTION", "is off, but required-guarantees lists it");
        }
        return (isRequired || settings.raw("TRAFFIC_ENCRYPTION") != null) ? enabled : null;
    }

    /** {@code NAME=URL} each. */
    private static Map<String, URI> functions(Settings settings) {
        var functions = new TreeMap<String, URI>();
        for (Map.Entry<String, URI> each : settings.list("FUNCTIONS", ControlPlaneConfig::function)) {
            functions.put(each.getKey(), each.getValue());
        }
        return functions;
    }

    private static Map.Entry<String, URI> function(String text) {
        int equals = text.indexOf('=');
        String address = Settings.lowerCaseScheme(text.substring(equals + 1).strip());
        if (equals <= 0 || !address.matches("https?://.+")) {
            throw new IllegalArgumentException("expected name=http://address");
        }
        return Map.entry(text.substring(0, equals).strip(), URI.create(address));
    }

    /** Where a member's API is. */
    private static String member(String text) {
        Peer peer = Peer.parse("member=" + text);
        return peer.host() + ':' + peer.basePort();
    }

    private static String resourceType(String text) {
        if (!text.matches("\\w+(::[\\w*@-]+){1,2}")) {
            throw new IllegalArgumentException(
                    "expected a type such as AWS::WAFv2::WebACL or AWS::CloudFront::*, not '%s'".formatted(text));
        }
        return text;
    }

    private static @Nullable String dnsDomain(Settings settings) {
        String text = settings.raw("DNS_DOMAIN");
        if (text == null) {
            return null;
        }
        String domain = text.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (domain.length() > MAX_DOMAIN_LENGTH || !DOMAIN.matcher(domain).matches()) {
            settings.refuse(
                    "DNS_DOMAIN",
                    "expected a domain of at most %d characters, such as gantry.example.com, not '%s'"
                            .formatted(MAX_DOMAIN_LENGTH, text));
        }
        return domain;
    }

    private static Duration retention(Settings settings) {
        Duration told = settings.duration("STOPPED_TASK_RETENTION", MIN_RETENTION);
        if (told.compareTo(MIN_RETENTION) < 0 || told.compareTo(MAX_RETENTION) > 0) {
            settings.refuse("STOPPED_TASK_RETENTION", "must be from 1h to 30d");
            return MIN_RETENTION;
        }
        return told;
    }

    /** What all nodes have to do alike. */
    public Policy policy() {
        return new Policy(
                        stoppedTaskRetention.toMillis(),
                        losses.disconnectedAfter().toMillis(),
                        losses.lostAfterMillis(),
                        false,
                        limits.quotas(),
                        losses.fencing() == Fencing.AUTO,
                        requiredGuarantees,
                        trafficEncryption,
                        awsEndpoints,
                        null)
                .withAwsTiming(timing == Timing.AWS);
    }

    /** This node among the peers. */
    public Peer self() {
        return peers.stream().filter(peer -> peer.id().equals(node)).findFirst().orElseThrow();
    }
}
