package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.services.engines.api.ParameterGroupApi;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.api.RowKind.Errors;
import io.gantry.control.services.engines.api.SubnetGroupApi;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DbSnapshot;
import io.gantry.control.services.rds.core.RdsEngine;
import io.gantry.control.services.rds.core.RdsState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Declares the types of resource of RDS. */
final class RdsResources {
    static final RowKind<Database> INSTANCES = instancesNamedBy("DBInstanceIdentifier");
    static final RowKind<Database> CLUSTERS = new RowKind<>(
            RdsState.DATABASES,
            RdsState.CLUSTER_TYPE,
            "DBCluster",
            "DBClusterIdentifier",
            Errors.of("DBCluster", "Fault"));
    static final RowKind<DbSnapshot> SNAPSHOTS = new RowKind<>(
            RdsState.SNAPSHOTS,
            RdsState.SNAPSHOT_TYPE,
            "DBSnapshot",
            "DBSnapshotIdentifier",
            Errors.of("DBSnapshot", "").withQuota("SnapshotQuotaExceeded"));
    static final RowKind<DbSnapshot> CLUSTER_SNAPSHOTS = new RowKind<>(
            RdsState.SNAPSHOTS,
            RdsState.CLUSTER_SNAPSHOT_TYPE,
            "DBClusterSnapshot",
            "DBClusterSnapshotIdentifier",
            Errors.of("DBClusterSnapshot", "Fault").withQuota("SnapshotQuotaExceeded"));
    static final SubnetGroupApi SUBNET_GROUPS = new SubnetGroupApi(SubnetGroupApi.kind(
            RdsState.SUBNET_GROUP_TYPE,
            "DBSubnetGroup",
            new Errors(
                    new ErrorType(404, "DBSubnetGroupNotFoundFault"),
                    "DBSubnetGroupAlreadyExists",
                    "InvalidDBSubnetGroupStateFault",
                    "DBSubnetGroupQuotaExceeded")));
    static final ParameterGroupApi PARAMETER_GROUPS = ParameterGroupApi.of(
            RdsState.PARAMETER_GROUP_TYPE, "DBParameterGroup", Errors.of("DBParameterGroup", ""), RdsEngine::ofFamily);
    static final ParameterGroupApi CLUSTER_PARAMETER_GROUPS = ParameterGroupApi.of(
            RdsState.CLUSTER_PARAMETER_GROUP_TYPE,
            "DBClusterParameterGroup",
            Errors.of("DBParameterGroup", ""),
            RdsEngine::ofFamily);
    static final RowKind<EngineState.ParameterGroup> OPTION_GROUPS = new RowKind<>(
            EngineState.PARAMETER_GROUPS,
            RdsState.OPTION_GROUP_TYPE,
            "OptionGroup",
            "OptionGroupName",
            Errors.of("OptionGroup", "Fault"));

    static final List<ApiResource<?>> ALL = List.of(
            INSTANCES.resource(),
            CLUSTERS.resource(),
            SNAPSHOTS.resource(),
            CLUSTER_SNAPSHOTS.resource(),
            SUBNET_GROUPS.kind().resource(),
            PARAMETER_GROUPS.kind().resource(),
            CLUSTER_PARAMETER_GROUPS.kind().resource(),
            OPTION_GROUPS.resource());

    static {
        for (ApiResource<?> resource : ALL) {
            resource.conditions((_, row) -> RdsConditions.ofTags(resource.type(), row));
        }
        INSTANCES.resource().conditions(RdsConditions::ofInstance);
    }

    private RdsResources() {}

    static RowKind<Database> instancesNamedBy(String member) {
        return new RowKind<>(
                RdsState.DATABASES,
                RdsState.INSTANCE_TYPE,
                "DBInstance",
                member,
                Errors.of("DBInstance", "").withQuota("InstanceQuotaExceeded"));
    }

    /**
     * Applies a request's {@code Filters}, whose values are names or ARNs.
     *
     * @param known gives the value of a row for each name of a filter
     */
    static <T> Predicate<T> filter(SdkPojo request, Map<String, Function<T, @Nullable String>> known) {
        var tests = new ArrayList<Predicate<T>>();
        for (SdkPojo filter : RequestMembers.structures(request, "Filters")) {
            String name = RequestMembers.text(filter, "Name");
            var value = known.get(name);
            if (value == null) {
                throw INVALID.apply("Unrecognized filter name: " + name);
            }
            List<String> accepted = RequestMembers.texts(filter, "Values").stream()
                    .map(each -> each.replaceFirst("^arn:([^:]*:){5}", ""))
                    .toList();
            tests.add(row -> accepted.stream().anyMatch(each -> each.equalsIgnoreCase(value.apply(row))));
        }
        return row -> tests.stream().allMatch(test -> test.test(row));
    }
}
