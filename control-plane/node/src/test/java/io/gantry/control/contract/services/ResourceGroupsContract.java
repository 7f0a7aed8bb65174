package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.Map;
import software.amazon.awssdk.services.resourcegroups.ResourceGroupsClient;
import software.amazon.awssdk.services.resourcegroups.model.ResourceQuery;

final class ResourceGroupsContract extends ServiceContract<ResourceGroupsClient> {
    private static final ResourceQuery QUERY =
            ResourceQuery.builder().type("TAG_FILTERS_1_0").query("{}").build();

    private final ResourceContract<ResourceGroupsClient> group = resource(
                    "resource-groups:group",
                    n -> new Instance(
                            "group" + n,
                            client().createGroup(r -> r.name("group" + n).resourceQuery(QUERY))
                                    .group()
                                    .groupArn()))
            .notFound("NotFoundException")
            .quota("resourcegroups.groups", "BadRequestException")
            .delete((c, it) -> c.deleteGroup(r -> r.group(it.name())))
            .tags(
                    (c, it, tags) -> c.tag(r -> r.arn(it.arn()).tags(tags)),
                    (c, it, keys) -> c.untag(r -> r.arn(it.arn()).keys(keys)),
                    (c, it) -> c.getTags(r -> r.arn(it.arn())).tags());

    ResourceGroupsContract() {
        super("resource-groups", ResourceGroupsClient.class);
        write(c -> c.createGroup(r -> r.name("new").resourceQuery(QUERY).tags(Map.of("team", "blue"))))
                .creates(group, arn("group/new"))
                .on("*");
        read(c -> c.getGroup(r -> r.group(group.name())));
        read(c -> c.getGroupQuery(r -> r.group(group.name())));
        read(c -> c.getGroupConfiguration(r -> r.group(group.name()))).failsWith(400, "BadRequestException");
        write(c -> c.updateGroup(r -> r.group(group.name()).description("new")));
        write(c -> c.updateGroupQuery(r -> r.group(group.name()).resourceQuery(QUERY)));
        read(c -> c.listGroups()).lists(group);
        exempt("paging.filter", "ListGroups", "Its only filters are rejected.");
    }
}
