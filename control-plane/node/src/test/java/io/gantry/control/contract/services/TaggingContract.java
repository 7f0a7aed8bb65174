package io.gantry.control.contract.services;

import io.gantry.control.contract.ServiceContract;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.resourcegroupstaggingapi.ResourceGroupsTaggingApiClient;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.scheduler.model.Tag;

/** The operations themselves; {@code TaggingApiCheck} tries them on every resource. */
final class TaggingContract extends ServiceContract<ResourceGroupsTaggingApiClient> {
    private static final String GROUP = "arn:aws:scheduler:us-east-1:123456789012:schedule-group/group0";

    TaggingContract() {
        super("tagging", ResourceGroupsTaggingApiClient.class);
        prefix("tag");
        prepare(() -> IntStream.range(0, 3).forEach(this::createGroup));
        read(c -> c.getResources(_ -> {})).otherFilter("ResourceTypeFilters", List.of("scheduler"));
        write(c -> c.tagResources(r -> r.resourceARNList(GROUP).tags(Map.of("a", "1"))));
        write(c -> c.untagResources(r -> r.resourceARNList(GROUP).tagKeys("team")));
    }

    private void createGroup(int n) {
        client(SchedulerClient.class)
                .createScheduleGroup(r -> r.name("group" + n).tags(tags(Tag::builder)));
    }
}
