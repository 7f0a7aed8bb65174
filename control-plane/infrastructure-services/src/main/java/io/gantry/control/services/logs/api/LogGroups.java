package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.GROUP;
import static io.gantry.control.services.logs.api.LogRequests.INVALID;
import static io.gantry.control.services.logs.api.LogRequests.PAGING;
import static io.gantry.control.services.logs.api.LogRequests.TAGS;
import static io.gantry.control.services.logs.core.LogsState.GROUPS;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagHandlers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogUsage;
import io.gantry.control.services.logs.core.LogsState;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroupClass;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogGroupDeletionProtectionRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagResourceRequest;

/** Serves the operations on log groups. */
public final class LogGroups {
    private static final List<Integer> RETENTION_DAYS = List.of(
            1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653);

    private LogGroups() {}

    public static void declare(ServiceApi service) {
        service.rejectsWith(INVALID);
        service.writeVoid(CreateLogGroupRequest.class, LogGroups::create)
                .permissions(LogRequests::onContents)
                .permissions(LogGroups::tagOnCreate)
                .rejects("kmsKeyId")
                .restricts("logGroupClass", "STANDARD or INFREQUENT_ACCESS");
        service.writeVoid(DeleteLogGroupRequest.class, LogGroups::delete).permissions(LogRequests::onContents);
        service.writeVoid(PutRetentionPolicyRequest.class, LogGroups::putRetention)
                .permissions(LogRequests::onContents);
        service.writeVoid(DeleteRetentionPolicyRequest.class, LogGroups::deleteRetention)
                .permissions(LogRequests::onContents);
        service.writeVoid(PutLogGroupDeletionProtectionRequest.class, LogGroups::protect)
                .permissions(LogRequests::onContents);
        service.read(DescribeLogGroupsRequest.class, LogGroups::describe)
                .permissions(LogRequests::onContents)
                .withoutEffect("accountIdentifiers", "includeLinkedAccounts");
        declareTags(service);
    }

    @SuppressWarnings("deprecation") // Clients still call the older operations.
    private static void declareTags(ServiceApi service) {
        service.tagOperations(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class,
                        GROUP,
                        LogDeliveries.SOURCE,
                        LogDeliveries.DESTINATION,
                        LogDeliveries.DELIVERY)
                .forEach(operation -> operation.validates(LogGroups::requireArn));
        var tags = new TagHandlers(List.of(GROUP));
        service.writeVoid(TagLogGroupRequest.class, tags::tag).permissions(LogRequests::onContents);
        service.writeVoid(UntagLogGroupRequest.class, tags::untag).permissions(LogRequests::onContents);
        service.read(ListTagsLogGroupRequest.class, tags::list).permissions(LogRequests::onContents);
    }

    private static void requireArn(SdkPojo request) {
        INVALID.unless(
                RequestMembers.text(request, "resourceArn").startsWith("arn:"),
                "resourceArn must be the ARN of a log group.");
    }

    private static List<Permission> tagOnCreate(Scope scope, CreateLogGroupRequest request) {
        var tag = LogRequests.onContents(scope.withAction("logs:TagResource"), request)
                .getFirst();
        return request.tags().isEmpty() ? List.of() : List.of(tag.with("logs:CreateAction", "CreateLogGroup"));
    }

    private static void create(RequestContext context, CreateLogGroupRequest request) {
        LogGroupClass type = Objects.requireNonNullElse(request.logGroupClass(), LogGroupClass.STANDARD);
        if (type != LogGroupClass.STANDARD && type != LogGroupClass.INFREQUENT_ACCESS) {
            throw INVALID.apply("logGroupClass must be STANDARD or INFREQUENT_ACCESS.");
        }
        String name = request.logGroupName();
        String arn = GROUP.arn(context.region(), name);
        var group = LogGroup.builder()
                .logGroupName(name)
                .logGroupArn(arn)
                .arn(arn + ":*")
                .logGroupClass(type)
                .deletionProtectionEnabled(Boolean.TRUE.equals(request.deletionProtectionEnabled()))
                .build();
        context.resources(GROUPS).create(Resource.of(name, group).withTags(TAGS.validate(request, "tags")));
    }

    private static void delete(RequestContext context, DeleteLogGroupRequest request) {
        context.commit(new LogCommands.DeleteGroup(request.logGroupName()));
    }

    private static void putRetention(RequestContext context, PutRetentionPolicyRequest request) {
        if (!RETENTION_DAYS.contains(request.retentionInDays())) {
            throw INVALID.apply("Invalid retention value. Valid values are: " + RETENTION_DAYS);
        }
        update(context, request, group -> group.retentionInDays(request.retentionInDays()));
    }

    private static void deleteRetention(RequestContext context, DeleteRetentionPolicyRequest request) {
        update(context, request, group -> group.retentionInDays(null));
    }

    private static void protect(RequestContext context, PutLogGroupDeletionProtectionRequest request) {
        update(context, request, group -> group.deletionProtectionEnabled(request.deletionProtectionEnabled()));
    }

    private static void update(RequestContext context, SdkPojo request, Consumer<LogGroup.Builder> change) {
        GROUP.update(context, request, row -> row.withModel(row.model().copy(change)));
    }

    private static SdkPojo describe(RequestContext context, DescribeLogGroupsRequest request) {
        if (request.logGroupNamePrefix() != null && request.logGroupNamePattern() != null) {
            throw INVALID.apply("logGroupNamePrefix and logGroupNamePattern are mutually exclusive.");
        }
        String prefix = LogRequests.orEmpty(request.logGroupNamePrefix());
        Predicate<LogGroup> filter = filter(context, request);
        var rows = GROUPS.list(context.state(), prefix).filter(row -> filter.test(row.model()));
        var page = PAGING.page(request, rows);
        return DescribeLogGroupsResponse.builder()
                .logGroups(page.map(row -> view(context.state(), row)))
                .nextToken(page.nextToken())
                .build();
    }

    private static Predicate<LogGroup> filter(RequestContext context, DescribeLogGroupsRequest request) {
        String part = LogRequests.orEmpty(request.logGroupNamePattern());
        List<String> names = request.logGroupIdentifiers().stream()
                .map(id -> Objects.requireNonNullElse(GROUP.nameIn(context.scope(), id), id))
                .toList();
        return group -> group.logGroupName().contains(part)
                && (names.isEmpty() || names.contains(group.logGroupName()))
                && (request.logGroupClass() == null || request.logGroupClass() == group.logGroupClass());
    }

    private static LogGroup view(View state, Resource<LogGroup> row) {

        return row.model().toBuilder()
                .creationTime(row.createdAtMillis())
                .storedBytes(LogUsage.bytesOf(state, row.id()))
                .metricFilterCount((int)
                        LogsState.METRIC_FILTERS.list(state, row.id() + ':').count())
                .build();
    }
}
