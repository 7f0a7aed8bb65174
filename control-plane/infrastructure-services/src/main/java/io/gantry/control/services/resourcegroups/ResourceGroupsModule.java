package io.gantry.control.services.resourcegroups;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.resourcegroups.core.StoredResourceGroup;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.resourcegroups.model.CreateGroupRequest;
import software.amazon.awssdk.services.resourcegroups.model.DeleteGroupRequest;
import software.amazon.awssdk.services.resourcegroups.model.GetGroupConfigurationRequest;
import software.amazon.awssdk.services.resourcegroups.model.GetGroupQueryRequest;
import software.amazon.awssdk.services.resourcegroups.model.GetGroupRequest;
import software.amazon.awssdk.services.resourcegroups.model.GetTagsRequest;
import software.amazon.awssdk.services.resourcegroups.model.Group;
import software.amazon.awssdk.services.resourcegroups.model.GroupIdentifier;
import software.amazon.awssdk.services.resourcegroups.model.GroupQuery;
import software.amazon.awssdk.services.resourcegroups.model.ListGroupsRequest;
import software.amazon.awssdk.services.resourcegroups.model.ListGroupsResponse;
import software.amazon.awssdk.services.resourcegroups.model.TagRequest;
import software.amazon.awssdk.services.resourcegroups.model.UntagRequest;
import software.amazon.awssdk.services.resourcegroups.model.UpdateGroupQueryRequest;
import software.amazon.awssdk.services.resourcegroups.model.UpdateGroupRequest;

/** Serves Resource Groups. Groups are stored; their queries are not run. */
public record ResourceGroupsModule(NodeContext node) implements ServiceModule {
    private static final ErrorType INVALID = new ErrorType("BadRequestException");
    private static final Paging PAGING = new Paging(50, INVALID);
    private static final String NOT_RUN = "Gantry does not list a group's resources; the Tagging API finds them";
    private static final ApiResource<StoredResourceGroup> GROUP = ApiResource.of(
                    StoredResourceGroup.TYPE, "resource-groups:group", "group/")
            .namedBy("Group", "GroupName", "Name", "Arn")
            .tags(new TagRules("resource-groups:Tag", INVALID));

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.restJson("resource-groups")).rejectsWith(INVALID);
        service.write(CreateGroupRequest.class, ResourceGroupsModule::create)
                .createsChild(GROUP, request -> String.valueOf(request.name()))
                .rejects("Configuration")
                .withoutEffectBecause(NOT_RUN, "ResourceQuery");
        service.read(GetGroupRequest.class, (context, request) -> respond(request, GROUP.get(context, request)))
                .on(GROUP);
        service.read(GetGroupQueryRequest.class, (context, request) -> respond(request, GROUP.get(context, request)))
                .on(GROUP);
        service.read(GetGroupConfigurationRequest.class, (context, request) -> {
                    throw INVALID.apply("The group %s has no configuration."
                            .formatted(GROUP.get(context, request).id()));
                })
                .on(GROUP);
        service.write(UpdateGroupRequest.class, ResourceGroupsModule::updateGroup)
                .on(GROUP);
        service.write(UpdateGroupQueryRequest.class, ResourceGroupsModule::updateGroupQuery)
                .on(GROUP)
                .withoutEffectBecause(NOT_RUN, "ResourceQuery");
        service.write(DeleteGroupRequest.class, (context, request) -> respond(request, GROUP.delete(context, request)))
                .on(GROUP);
        service.read(ListGroupsRequest.class, ResourceGroupsModule::list).rejects("Filters");
        service.tagOperations(TagRequest.class, UntagRequest.class, GetTagsRequest.class, GROUP);
        return List.of(service);
    }

    private static SdkPojo updateGroup(RequestContext context, UpdateGroupRequest request) {
        return update(
                context,
                request,
                old -> new StoredResourceGroup(
                        ModelCopy.into(old.group().toBuilder(), request).build(), old.query()));
    }

    private static SdkPojo updateGroupQuery(RequestContext context, UpdateGroupQueryRequest request) {
        return update(context, request, old -> new StoredResourceGroup(old.group(), request.resourceQuery()));
    }

    private static SdkPojo create(RequestContext context, CreateGroupRequest request) {
        INVALID.unless(request.resourceQuery() != null, "A group needs a ResourceQuery.");
        Group group = ModelCopy.into(Group.builder(), request)
                .groupArn(GROUP.arn(context.region(), request.name()))
                .build();
        return respond(
                request,
                context.resources(StoredResourceGroup.TYPE)
                        .create(Resource.of(request.name(), new StoredResourceGroup(group, request.resourceQuery()))
                                .withTags(request.tags())));
    }

    private static SdkPojo update(RequestContext context, SdkPojo request, UnaryOperator<StoredResourceGroup> change) {
        return respond(request, GROUP.update(context, request, row -> row.withModel(change.apply(row.model()))));
    }

    /** Sets those of a group's members that the request's response has. */
    private static SdkPojo respond(SdkPojo request, Resource<StoredResourceGroup> row) {
        GroupQuery query = GroupQuery.builder()
                .groupName(row.id())
                .resourceQuery(row.model().query())
                .build();
        return SdkModels.response(
                request.getClass(),
                Map.of(
                        "Group",
                        row.model().group(),
                        "GroupQuery",
                        query,
                        "ResourceQuery",
                        row.model().query(),
                        "Tags",
                        row.tags()));
    }

    private static SdkPojo list(RequestContext context, ListGroupsRequest request) {
        var page = PAGING.page(request, GROUP.list(context.scope()));
        return ListGroupsResponse.builder()
                .groupIdentifiers(page.map(row -> ModelCopy.into(
                                GroupIdentifier.builder(), row.model().group())
                        .groupName(row.id())
                        .build()))
                .nextToken(page.nextToken())
                .build();
    }
}
