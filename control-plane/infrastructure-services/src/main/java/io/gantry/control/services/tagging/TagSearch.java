package io.gantry.control.services.tagging;

import static io.gantry.control.services.tagging.TaggingModule.INVALID;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.GetResourcesRequest;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.GetResourcesResponse;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.ResourceTagMapping;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.Tag;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.TagFilter;

/** Finds the caller's resources that have tags. */
record TagSearch(List<ApiResource<?>> types) {
    private static final Paging PAGING = new Paging(100, INVALID);

    private record Tagged(String arn, Map<String, String> tags) {
        boolean matches(TagFilter filter) {
            String value = filter.key() == null ? null : tags.get(filter.key());
            return value != null
                    && (filter.values().isEmpty() || filter.values().contains(value));
        }

        ResourceTagMapping describe() {
            return ResourceTagMapping.builder()
                    .resourceARN(arn)
                    .tags(SdkTags.of(tags, Tag::builder))
                    .build();
        }
    }

    void declare(ServiceApi service) {
        service.read(GetResourcesRequest.class, this::resources)
                .withoutEffect("TagsPerPage", "IncludeComplianceDetails")
                .rejects("ExcludeCompliantResources");
    }

    private SdkPojo resources(RequestContext context, GetResourcesRequest request) {
        Set<String> arns = Set.copyOf(request.resourceARNList());
        INVALID.unless(
                arns.isEmpty()
                        || (request.tagFilters().isEmpty()
                                && request.resourceTypeFilters().isEmpty()),
                "ResourceARNList cannot be combined with TagFilters or ResourceTypeFilters.");
        Scope scope = context.scope();
        Stream<Tagged> found = types.stream()
                .filter(type -> isSelected(type, request.resourceTypeFilters()))
                .filter(type -> !type.isGlobal() || showsGlobalResources(scope))
                .filter(type -> arns.isEmpty() || arns.stream().anyMatch(type::isArn))
                .flatMap(type -> tagged(scope, type))
                .filter(each -> arns.isEmpty() || arns.contains(each.arn()))
                .filter(each -> request.tagFilters().stream().allMatch(each::matches));
        var page = PAGING.page(request, found.distinct(), Tagged::arn);
        // AWS ends a listing with an empty token.
        return GetResourcesResponse.builder()
                .resourceTagMappingList(page.map(Tagged::describe))
                .paginationToken(Objects.requireNonNullElse(page.nextToken(), ""))
                .build();
    }

    private static boolean isSelected(ApiResource<?> type, List<String> filters) {
        return filters.isEmpty() || filters.stream().anyMatch(filter -> (type.type() + ':').startsWith(filter + ':'));
    }

    /** AWS shows them in us-east-1, which an installation need not use. */
    private static boolean showsGlobalResources(Scope scope) {
        return scope.region().region().equals("us-east-1")
                || scope.region().equals(scope.global().region());
    }

    private static <M> Stream<Tagged> tagged(Scope scope, ApiResource<M> type) {
        return type.list(scope)
                .filter(row -> !row.tags().isEmpty())
                .map(row -> new Tagged(type.arn(scope, row), row.tags()));
    }
}
