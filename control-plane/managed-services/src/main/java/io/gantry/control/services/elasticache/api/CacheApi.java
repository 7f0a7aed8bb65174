package io.gantry.control.services.elasticache.api;

import static io.gantry.control.services.engines.api.RowKind.COMBINATION;
import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.common.check.Check;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheSnapshot;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.api.ParameterGroupApi;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.api.SubnetGroupApi;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerSpec;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.LogDeliveryConfigurationRequest;
import software.amazon.awssdk.services.elasticache.model.RebootCacheClusterRequest;

/** Serves the writes to cache clusters, or those to replication groups. */
record CacheApi(RowKind<Cache> kind, @Nullable String dnsDomain, ReplicaApi replicas) {
    static final UnaryOperator<String> MEMBERS = ServerRequests.rules(
            "CacheClusterId|ReplicationGroup(Id|Description)|CacheNodeType|Engine|Cache(Parameter|Subnet)GroupName|SecurityGroupIds"
                    + "|Tags|Port|AuthToken.*|(Transit|AtRest)EncryptionEnabled|Snapshot(Name|RetentionLimit|Window)"
                    + "|NumCacheClusters|ReplicasPerNodeGroup|AutomaticFailoverEnabled|MultiAZEnabled",
            "EngineVersion|AZMode|PreferredAvailabilityZones?|PreferredCacheClusterAZs|PreferredMaintenanceWindow"
                    + "|AutoMinorVersionUpgrade|SnapshottingClusterId|ApplyImmediately");
    private static final int MAX_BYTES = 8 << 10;

    SdkPojo create(RequestContext context, SdkPojo request) {
        boolean isGroup = kind.equals(CacheResources.GROUPS);
        String name = kind.newName(request, isGroup ? 40 : 50);
        return respond(context, request, kind.create(context, request, commands -> {
            CacheSnapshot source = CacheSnapshotApi.source(context, request);
            var defaults = CreateReplicationGroupRequest.builder()
                    .cacheNodeType(source == null ? null : source.settings().cacheNodeType())
                    .engine("redis")
                    .engineVersion(RequestMembers.text(request, "Engine").equalsIgnoreCase("valkey") ? "9.0" : "7.1")
                    .port(Engine.VALKEY.defaultPort())
                    .cacheSubnetGroupName(SubnetGroupApi.DEFAULT)
                    .transitEncryptionEnabled(false)
                    .atRestEncryptionEnabled(false)
                    .autoMinorVersionUpgrade(true)
                    .snapshotRetentionLimit(0)
                    .preferredMaintenanceWindow("sun:04:00-sun:04:30")
                    .networkType("ipv4")
                    .ipDiscovery("ipv4")
                    .build();
            var cache = new Cache(
                    EngineState.CACHE_PREFIX
                            + ServerRequests.randomText(context.node().random(), 26)
                                    .toLowerCase(Locale.ROOT),
                    defaults,
                    name + (isGroup ? ".ng." : ".") + ServerRequests.domain(context, "cache", dnsDomain),
                    new Passwords(
                            ServerRequests.encrypt(context, ""),
                            ServerRequests.encrypt(context, ServerRequests.newPassword())),
                    false,
                    Intent.CREATE,
                    null,
                    null,
                    source == null ? null : source.ebsId(),
                    null);
            Resource<Cache> row = configured(context, request, Resource.of(kind.id(name), cache), commands);
            ServerRequests.requireWorkers(context, 1, false);
            if (source != null) {
                COMBINATION.unless(
                        memoryMib(row.model().settings()) >= memoryMib(source.settings()),
                        "The snapshot needs a CacheNodeType with at least the memory of "
                                + source.settings().cacheNodeType() + '.');
            }
            return request instanceof CreateReplicationGroupRequest group
                    ? replicas.created(context, group, row, commands)
                    : row;
        }));
    }

    private static int memoryMib(CreateReplicationGroupRequest settings) {
        return Check.present(ServerSpec.sizeOf("cache.", settings.cacheNodeType()), "size")
                .memoryMib();
    }

    SdkPojo modify(RequestContext context, SdkPojo request) {
        return respond(context, request, kind.update(context, request, (row, commands) -> {
            Cache old = changeable(row);
            Resource<Cache> next = configured(context, request, row, commands);
            if (CacheState.isGroup(row)) {
                next = replicas.modified(context, next);
            }
            COMBINATION.unless(
                    memoryMib(next.model().settings()) >= memoryMib(old.settings()),
                    "Gantry does not change to a CacheNodeType with less memory. Create a new cache.");
            boolean restarts = !old.settings()
                    .transitEncryptionEnabled()
                    .equals(next.model().settings().transitEncryptionEnabled());
            return next.withModel(next.model()
                    .with(
                            restarts
                                    ? old.intent().restarted("modifying")
                                    : old.intent().to(Intent.Goal.RUNNING, "modifying")));
        }));
    }

    SdkPojo reboot(RequestContext context, RebootCacheClusterRequest request) {
        INVALID.unless(request.cacheNodeIdsToReboot().equals(List.of(CacheState.NODE_ID)), "The only node is 0001.");
        kind.update(context, request, (member, _) -> {
            Resource<Cache> row = CacheState.holder(context.state(), member);
            return row.withModel(row.model().with(changeable(row).intent().restarted("rebooting")));
        });
        return respond(context, request, kind.resource().get(context, request));
    }

    SdkPojo delete(RequestContext context, SdkPojo request) {
        return respond(context, request, kind.update(context, request, (row, commands) -> {
            String name = RequestMembers.text(request, "FinalSnapshotIdentifier");
            // A second request gives up a final snapshot that cannot be taken.
            if (row.model().finalSnapshot() == null || !name.isEmpty()) {
                changeable(row);
            }
            return CacheState.deleted(
                    row, name.isEmpty() ? null : CacheSnapshotApi.addFinal(context, kind, row, name, commands));
        }));
    }

    private Cache changeable(Resource<Cache> row) {
        kind.invalidState()
                .unless(
                        row.model().group() == null,
                        "The cluster is a member of a replication group; change that instead.");
        kind.invalidState().unless(!row.model().intent().deleting(), "It is being deleted.");
        return row.model();
    }

    private SdkPojo respond(RequestContext context, SdkPojo request, Resource<Cache> row) {
        return kind.respond(request, CacheViews.of(context.scope(), row));
    }

    private static Resource<Cache> configured(
            RequestContext context, SdkPojo request, Resource<Cache> row, List<Command> commands) {
        Cache old = row.model();
        var next = merged(old, request);
        var given = next.build();
        INVALID.unless(JsonForm.of(given).length <= MAX_BYTES, "The settings exceed 8 KiB.");
        String engine = given.engine().toLowerCase(Locale.ROOT);
        INVALID.unless(
                engine.matches("redis|valkey"),
                "Gantry does not run the Engine '%s', only valkey and redis.".formatted(engine));
        COMBINATION.unless(
                given.engineVersion()
                        .matches((engine.equals("redis") ? "[4-7]" : "[7-9]") + "(\\.x|(\\.[0-9]{1,2}){1,2})"),
                "The EngineVersion must be from 4.0 to 7.1 for redis, and from 7.2 to 9.x for valkey.");
        ServerRequests.validateClass("CacheNodeType", "cache.", given.cacheNodeType());
        ServerRequests.validatePort(given.port());
        CacheSnapshotApi.validate(context, given);
        String family = engine
                + given.engineVersion()
                        .substring(0, 1)
                        .replaceFirst("[45]", "$0.0")
                        .replace("6", "6.x");
        String group =
                Objects.requireNonNullElse(given.cacheParameterGroupName(), ParameterGroupApi.DEFAULT_PREFIX + family);
        COMBINATION.unless(!group.endsWith(".cluster.on"), "Gantry does not support cluster mode.");
        var parameters = CacheResources.PARAMETER_GROUPS.kind().resource().get(context.scope(), group);
        var subnets = CacheResources.SUBNET_GROUPS.kind().resource().get(context.scope(), given.cacheSubnetGroupName());
        List<String> groups =
                ServerRequests.securityGroups(context.state(), subnets.model(), given.securityGroupIds(), commands);
        String tokens = tokens(context, request, row);
        boolean hasToken = tokens == null ? old.hasToken() : !tokens.isEmpty();
        COMBINATION.unless(
                !hasToken || given.transitEncryptionEnabled(), "An AuthToken needs TransitEncryptionEnabled.");
        next.engine(engine)
                .engineVersion(given.engineVersion().replace(".x", ".2"))
                .cacheParameterGroupName(RowIds.name(parameters))
                .cacheSubnetGroupName(RowIds.name(subnets))
                .securityGroupIds(groups);
        return row.withModel(new Cache(
                        old.serverId(),
                        next.build(),
                        old.host(),
                        passwordsWith(context, old, tokens),
                        hasToken,
                        old.intent(),
                        null,
                        old.nodes(),
                        old.restoredFrom(),
                        null))
                .withReferences(references(context, old, parameters, subnets, groups));
    }

    private static Passwords passwordsWith(RequestContext context, Cache old, @Nullable String tokens) {
        return tokens == null
                ? old.passwords()
                : new Passwords(
                        ServerRequests.encrypt(context, tokens), old.passwords().admin());
    }

    private static List<String> references(
            RequestContext context,
            Cache cache,
            Resource<EngineState.ParameterGroup> parameters,
            Resource<EngineState.SubnetGroup> subnets,
            List<String> groups) {
        return Stream.of(
                        groups.stream().map(Ec2State.GROUPS::reference),
                        Stream.ofNullable(cache.restoredFrom())
                                .filter(_ -> EngineState.SERVERS.find(context.state(), cache.serverId()) == null)
                                .map(EbsState.SNAPSHOTS::reference),
                        RowIds.references(context.state(), EngineState.SUBNET_GROUPS, subnets.id()),
                        RowIds.references(context.state(), EngineState.PARAMETER_GROUPS, parameters.id()))
                .flatMap(each -> each)
                .toList();
    }

    /** The accepted tokens, the newest first; null if they stay. A rotation keeps the last one. */
    private static @Nullable String tokens(RequestContext context, SdkPojo request, Resource<Cache> row) {
        String token = RequestMembers.text(request, "AuthToken");
        String strategy = RequestMembers.text(request, "AuthTokenUpdateStrategy");
        if (token.isEmpty()) {
            return strategy.equals("DELETE") ? "" : null;
        }
        INVALID.unless(
                strategy.matches("|SET|ROTATE"), "With an AuthToken, AuthTokenUpdateStrategy must be SET or ROTATE.");
        INVALID.unless(
                token.matches("[!-~&&[^/@\"]]{16,128}"),
                "AuthToken must have 16 to 128 printable ASCII characters other than '/', '@', '\"' and ' '.");
        return row.version() == 0 || strategy.equals("SET")
                ? token
                : token
                        + '\n'
                        + new FieldCipher(context)
                                .decrypt(row.model().passwords().master(), Passwords.BINDING)
                                .split("\n", 2)[0];
    }

    private static CreateReplicationGroupRequest.Builder merged(Cache old, SdkPojo request) {
        var next = ModelCopy.into(old.settings().toBuilder(), request)
                .authToken(null)
                .tags(List.of());
        ServerRequests.maintenanceWindow(request).forEach(next::preferredMaintenanceWindow);
        RequestMembers.texts(request, "PreferredAvailabilityZone", "PreferredAvailabilityZones")
                .forEach(next::preferredCacheClusterAZs);
        var logs = new TreeMap<String, LogDeliveryConfigurationRequest>();
        Stream.of(old.settings(), next.build())
                .flatMap(each -> each.logDeliveryConfigurations().stream())
                .forEach(each -> logs.put(String.valueOf(each.logTypeAsString()), each));
        next.logDeliveryConfigurations(logs.values().stream()
                .filter(each -> !Boolean.FALSE.equals(each.enabled()))
                .toList());
        return next;
    }
}
