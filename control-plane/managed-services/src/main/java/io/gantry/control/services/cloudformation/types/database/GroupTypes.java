package io.gantry.control.services.cloudformation.types.database;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.rds.core.RdsState;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.elasticache.model.ElastiCacheRequest;
import software.amazon.awssdk.services.rds.model.RdsRequest;

/** The subnet, parameter and option groups of RDS and ElastiCache. */
public final class GroupTypes {
    private static final int MAX_NAME_LENGTH = 255;

    private GroupTypes() {}

    public static List<ResourceHandler> all() {
        return List.of(
                dbSubnets(),
                cacheSubnets(),
                dbParameters("DBParameterGroup", RdsState.PARAMETER_GROUP_TYPE),
                dbParameters("DBClusterParameterGroup", RdsState.CLUSTER_PARAMETER_GROUP_TYPE),
                cacheParameters(),
                optionGroup());
    }

    private static ResourceHandler dbSubnets() {
        return subnets(
                "AWS::RDS::DBSubnetGroup",
                "DBSubnetGroupDescription",
                new Calls(
                        RdsRequest.class,
                        "DbSubnetGroup",
                        "DBSubnetGroupName",
                        RdsState.SUBNET_GROUP_TYPE,
                        "DBSubnetGroupNotFoundFault"));
    }

    private static ResourceHandler cacheSubnets() {
        return subnets(
                "AWS::ElastiCache::SubnetGroup",
                "Description",
                new Calls(
                        ElastiCacheRequest.class,
                        "CacheSubnetGroup",
                        "CacheSubnetGroupName",
                        CacheState.SUBNET_GROUP_TYPE,
                        "CacheSubnetGroupNotFoundFault"));
    }

    private static ResourceHandler optionGroup() {
        var calls = new Calls(
                RdsRequest.class,
                "OptionGroup",
                "OptionGroupName",
                RdsState.OPTION_GROUP_TYPE,
                "OptionGroupNotFoundFault");
        return calls.type("AWS::RDS::OptionGroup")
                .lowerCaseName("OptionGroupName", MAX_NAME_LENGTH)
                .properties("EngineName", "MajorEngineVersion", "OptionGroupDescription")
                .build();
    }

    private static ResourceHandler subnets(String type, String description, Calls calls) {
        return calls.type(type)
                .lowerCaseName(calls.nameMember(), MAX_NAME_LENGTH)
                .properties(description, "SubnetIds")
                .normalize(properties -> properties.renamed("Description", "CacheSubnetGroupDescription"))
                .configure(context -> {
                    context.setAttribute("DBSubnetGroupArn", calls.arn(context));
                    if (context.isUpdate()) {
                        calls.call(context, "Modify%s", context.properties());
                    }
                    calls.updateTags(context);
                })
                .build();
    }

    private static ResourceHandler dbParameters(String noun, String arnType) {
        var calls = new Calls(
                RdsRequest.class, noun.replace("DB", "Db"), noun + "Name", arnType, "DBParameterGroupNotFound");
        return calls.type("AWS::RDS::" + noun)
                .lowerCaseName(calls.nameMember(), MAX_NAME_LENGTH)
                .properties("Description", "Family", "Parameters")
                .normalize(properties -> properties.renamed("Family", "DBParameterGroupFamily"))
                .configure(context -> configure(context, calls, "Parameters", "Parameters"))
                .build();
    }

    private static ResourceHandler cacheParameters() {
        var calls = new Calls(
                ElastiCacheRequest.class,
                "CacheParameterGroup",
                "CacheParameterGroupName",
                CacheState.PARAMETER_GROUP_TYPE,
                "CacheParameterGroupNotFound");
        return calls.type("AWS::ElastiCache::ParameterGroup")
                .properties("Description", "CacheParameterGroupFamily", "Properties")
                .create(context -> calls.create(
                        context,
                        "Create%s",
                        context.properties().with(calls.nameMember(), context.generatedName(MAX_NAME_LENGTH))))
                .configure(context -> configure(context, calls, "Properties", "ParameterNameValues"))
                .build();
    }

    private static void configure(ResourceContext context, Calls calls, String property, String member) {
        context.setAttribute(calls.nameMember(), context.id());
        context.setAttribute("DBParameterGroupArn", calls.arn(context));
        Map<String, String> values = context.properties().map(property);
        var removed = context.previous().map(property).keySet().stream()
                .filter(name -> !values.containsKey(name))
                .map(name -> Map.of("ParameterName", name))
                .toList();
        if (!removed.isEmpty()) {
            calls.call(context, "Reset%s", Properties.EMPTY.with(member, removed));
        }
        if (!values.isEmpty()) {
            calls.call(
                    context,
                    "Modify%s",
                    Properties.EMPTY.with(
                            member,
                            values.entrySet().stream()
                                    .map(each ->
                                            Map.of("ParameterName", each.getKey(), "ParameterValue", each.getValue()))
                                    .toList()));
        }
        calls.updateTags(context);
    }
}
