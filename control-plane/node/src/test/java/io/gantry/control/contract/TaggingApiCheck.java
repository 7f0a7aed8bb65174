package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.resourcegroupstaggingapi.ResourceGroupsTaggingApiClient;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.ResourceTagMapping;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.TagFilter;

/** Checks that the Resource Groups Tagging API and a resource's own service see the same tags. */
final class TaggingApiCheck {
    private TaggingApiCheck() {}

    static void run(ServiceContract<?> contract, ResourceContract<?> resource) {
        contract.findings.check("tagging-api", resource.type, () -> check(contract, resource));
    }

    private static void check(ServiceContract<?> contract, ResourceContract<?> resource) {
        contract.sandbox.reset();
        var api = contract.client(ResourceGroupsTaggingApiClient.class);
        Instance instance = resource.get(0);
        String arn = instance.arn();
        resource.tag(instance, Map.of("a", "1", "b", "2"));
        assertThat(api.tagResources(r -> r.resourceARNList(arn).tags(Map.of("c", "3")))
                        .failedResourcesMap())
                .isEmpty();
        resource.awaitTags();
        assertThat(api.untagResources(r -> r.resourceARNList(arn).tagKeys("a")).failedResourcesMap())
                .isEmpty();
        resource.awaitTags();

        var user = contract.sandbox.userWith(List.of(Policies.allow("tag:*", "*")));
        for (var other : List.of(user, Sandbox.Sender.root(Sandbox.OTHER_ACCOUNT, TestNode.REGION))) {
            var client = contract.node().client(ResourceGroupsTaggingApiClient.builder(), other.region(), other.key());
            assertThat(client.untagResources(r -> r.resourceARNList(arn).tagKeys("b"))
                            .failedResourcesMap())
                    .containsOnlyKeys(arn);
            assertThat(found(client, resource.type, "3")).hasSize(other.equals(user) ? 1 : 0);
        }
        assertThat(resource.tagsOf(instance)).isEqualTo(Map.of("b", "2", "c", "3"));
        assertThat(found(api, resource.type, "3")).containsExactly(arn);
        assertThat(found(api, resource.type.split(":", -1)[0], "3")).containsExactly(arn);
        assertThat(found(api, resource.type, "4")).isEmpty();
        assertThat(found(api, "kinesis", "3")).isEmpty();
    }

    private static List<String> found(ResourceGroupsTaggingApiClient api, String type, String value) {
        TagFilter filter = TagFilter.builder().key("c").values(value).build();
        return api.getResources(r -> r.resourceTypeFilters(type).tagFilters(filter)).resourceTagMappingList().stream()
                .map(ResourceTagMapping::resourceARN)
                .toList();
    }
}
