package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.invalid;
import static io.gantry.control.services.logs.core.LogsState.GROUPS;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogUsage;
import io.gantry.control.services.logs.core.LogsState;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteRetentionPolicyResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroupClass;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogGroupDeletionProtectionRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogGroupDeletionProtectionResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutRetentionPolicyResponse;

/** Serves the operations on log groups. */
public final class LogGroups {
    private static final List<Integer> RETENTION_DAYS =
            List.of(
                    1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192,
                    2557, 2922, 3288, 3653);

    private LogGroups() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateLogGroupRequest.class, LogGroups::create)
                .writes(DeleteLogGroupRequest.class, LogGroups::delete)
                .writes(PutRetentionPolicyRequest.class, LogGroups::putRetention)
                .writes(DeleteRetentionPolicyRequest.class, LogGroups::deleteRetention)
                .writes(PutLogGroupDeletionProtectionRequest.class, LogGroups::protect)
                .reads(DescribeLogGroupsRequest.class, LogGroups::describe);
    }

    private static CreateLogGroupResponse create(
            RequestContext context, CreateLogGroupRequest request) {
        LogRequests.rejectIfSet(request.kmsKeyId(), "kmsKeyId");
        LogGroupClass type =
                Objects.requireNonNullElse(request.logGroupClass(), LogGroupClass.STANDARD);
        if (type != LogGroupClass.STANDARD && type != LogGroupClass.INFREQUENT_ACCESS) {
            throw invalid("logGroupClass must be STANDARD or INFREQUENT_ACCESS.");
        }
        String name = request.logGroupName();
        String arn = context.arn("logs", "log-group:" + name);
        var group =
                LogGroup.builder()
                        .logGroupName(name)
                        .logGroupArn(arn)
                        .arn(arn + ":*")
                        .logGroupClass(type)
                        .deletionProtectionEnabled(
                                Boolean.TRUE.equals(request.deletionProtectionEnabled()))
                        .build();
        context.resources(GROUPS)
                .create(Resource.of(name, group).withTags(LogTags.validate(request.tags())));
        return CreateLogGroupResponse.builder().build();
    }

    private static DeleteLogGroupResponse delete(
            RequestContext context, DeleteLogGroupRequest request) {
        context.commit(new LogCommands.DeleteGroup(request.logGroupName()));
        return DeleteLogGroupResponse.builder().build();
    }

    private static PutRetentionPolicyResponse putRetention(
            RequestContext context, PutRetentionPolicyRequest request) {
        if (!RETENTION_DAYS.contains(request.retentionInDays())) {
            throw invalid("Invalid retention value. Valid values are: " + RETENTION_DAYS);
        }
        update(
                context,
                request.logGroupName(),
                group -> group.retentionInDays(request.retentionInDays()));
        return PutRetentionPolicyResponse.builder().build();
    }

    private static DeleteRetentionPolicyResponse deleteRetention(
            RequestContext context, DeleteRetentionPolicyRequest request) {
        update(context, request.logGroupName(), group -> group.retentionInDays(null));
        return DeleteRetentionPolicyResponse.builder().build();
    }

    private static PutLogGroupDeletionProtectionResponse protect(
            RequestContext context, PutLogGroupDeletionProtectionRequest request) {
        update(
                context,
                LogRequests.groupName(context, request.logGroupIdentifier()),
                group -> group.deletionProtectionEnabled(request.deletionProtectionEnabled()));
        return PutLogGroupDeletionProtectionResponse.builder().build();
    }

    private static void update(
            RequestContext context, String name, Consumer<LogGroup.Builder> change) {
        context.resources(GROUPS).update(name, row -> row.withModel(row.model().copy(change)));
    }

    private static DescribeLogGroupsResponse describe(
            RequestContext context, DescribeLogGroupsRequest request) {
        if (request.logGroupNamePrefix() != null && request.logGroupNamePattern() != null) {
            throw invalid("logGroupNamePrefix and logGroupNamePattern are mutually exclusive.");
        }
        String prefix = LogRequests.orEmpty(request.logGroupNamePrefix());
        var pages =
                LogRequests.pages(
                        request.limit(),
                        request.nextToken(),
                        prefix,
                        request.logGroupNamePattern());
        String last = pages.last(name -> name);
        Predicate<LogGroup> filter = filter(context, request);
        var page =
                pages.cut(
                        context.resources(GROUPS)
                                .list(prefix)
                                .filter(
                                        row ->
                                                (last == null || row.id().compareTo(last) > 0)
                                                        && filter.test(row.model())),
                        Resource::id);
        return DescribeLogGroupsResponse.builder()
                .logGroups(page.rows().stream().map(row -> view(context.state(), row)).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static Predicate<LogGroup> filter(
            RequestContext context, DescribeLogGroupsRequest request) {
        String part = LogRequests.orEmpty(request.logGroupNamePattern());
        List<String> names =
                request.logGroupIdentifiers().stream()
                        .map(id -> LogRequests.groupName(context, id))
                        .toList();
        return group ->
                group.logGroupName().contains(part)
                        && (names.isEmpty() || names.contains(group.logGroupName()))
                        && (request.logGroupClass() == null
                                || request.logGroupClass() == group.logGroupClass());
    }

    private static LogGroup view(View state, Resource<LogGroup> row) {

        return row.model().toBuilder()
                .creationTime(row.createdAtMillis())
                .storedBytes(LogUsage.bytesOf(state, row.id()))
                .metricFilterCount(
                        (int) LogsState.METRIC_FILTERS.list(state, row.id() + ':').count())
                .build();
    }
}
