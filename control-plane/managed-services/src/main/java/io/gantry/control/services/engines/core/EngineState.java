package io.gantry.control.services.engines.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.route53.core.ServiceName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Declares the rows that RDS and ElastiCache share. Their APIs replace the error codes with their own. */
public final class EngineState {
    public static final String DUPLICATE = "AlreadyExists";

    /** Begins the id of a cache's server, and so those of its names. */
    public static final String CACHE_PREFIX = "cache-";

    /** A DB or cache subnet group. */
    public record SubnetGroup(String description, String vpcId, List<String> subnets) {}

    /**
     * A parameter group, or an option group, which has no values.
     *
     * @param methods the {@code ApplyMethod} of each value
     */
    public record ParameterGroup(
            String family, String description, Map<String, String> values, Map<String, String> methods) {
        public ParameterGroup {
            values = Collections.unmodifiableMap(new TreeMap<>(values));
            methods = Collections.unmodifiableMap(new TreeMap<>(methods));
        }
    }

    /** Makes the roles of all servers unverified, and withdraws the addresses of caches. */
    public record DistrustRoles() implements Command {}

    public static final ResourceType<Server> SERVERS = ResourceType.of(
                    "engines.servers", Server.class, "The server", DUPLICATE)
            .build();
    public static final ResourceType<SubnetGroup> SUBNET_GROUPS = ResourceType.of(
                    "engines.subnetGroups", SubnetGroup.class, "The subnet group", DUPLICATE)
            .quota(500, "QuotaExceeded")
            .build();
    public static final ResourceType<ParameterGroup> PARAMETER_GROUPS = ResourceType.of(
                    "engines.parameterGroups", ParameterGroup.class, "The group", DUPLICATE)
            .quota(500, "QuotaExceeded")
            .build();

    private EngineState() {}

    public static void declare(Schema.Builder schema) {
        SERVERS.declare(schema);
        SUBNET_GROUPS.declare(schema);
        PARAMETER_GROUPS.declare(schema);
        schema.command("engines.distrustRoles", FeatureLevel.V5, DistrustRoles.class, (tx, _) -> distrustAll(tx))
                .onLostHistory(EngineState::distrustRoles)
                .onLostHistory(_ -> List.of(new DistrustRoles()));
    }

    /** A server without a standby may have got one since. */
    private static Reply distrustAll(Tx tx) {
        SERVERS.list(tx, "")
                .filter(row -> row.model().roles().replication() != Roles.Replication.UNVERIFIED)
                .toList()
                .forEach(row -> SERVERS.put(tx, unverified(row)));
        ServiceName.TYPE
                .list(tx, CACHE_PREFIX)
                .toList()
                .forEach(row -> ServiceName.TYPE.put(
                        tx,
                        row.withModel(
                                new ServiceName(row.model().names(), row.model().vpcId(), null, null))));
        return Reply.DONE;
    }

    private static Resource<Server> unverified(Resource<Server> row) {
        return row.withModel(row.model().with(row.model().roles().with(Roles.Replication.UNVERIFIED)));
    }

    /** A standby may have fallen behind, or been promoted, in the history that is lost. */
    private static List<Command> distrustRoles(View view) {
        return SERVERS.list(view, "")
                .filter(row -> row.model().roles().standby() != 0)
                .<Command>map(row -> new ResourceCommands.PutResource(unverified(row)))
                .toList();
    }

    /** The values of a group; a default group has none. */
    public static Map<String, String> parameters(View view, String groupId) {
        Resource<ParameterGroup> group = PARAMETER_GROUPS.find(view, groupId);
        return group == null ? Map.of() : group.model().values();
    }

    /** A subnet group; the one named {@code default} has the subnets of the default VPC. */
    public static SubnetGroup subnetGroup(View view, String id) {
        Resource<SubnetGroup> stored = SUBNET_GROUPS.find(view, id);
        if (stored != null) {
            return stored.model();
        }
        String vpc = DefaultVpc.id(view);
        return new SubnetGroup(
                "default",
                vpc,
                Ec2State.inVpc(DefaultVpc.include(view), Ec2State.SUBNETS, vpc)
                        .filter(row -> Boolean.TRUE.equals(row.model().defaultForAz()))
                        .map(Resource::id)
                        .toList());
    }
}
