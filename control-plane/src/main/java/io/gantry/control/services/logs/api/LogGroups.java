package io.gantry.control.services.logs.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.logs.core.LogsState;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;

/** Serves the operations on log groups. */
public final class LogGroups {
    private static final int MAX_PAGE = 50;

    private LogGroups() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateLogGroupRequest.class, LogGroups::create)
                .writes(DeleteLogGroupRequest.class, LogGroups::delete)
                .reads(DescribeLogGroupsRequest.class, LogGroups::describe);
    }

    private static CreateLogGroupResponse create(
            RequestContext context, CreateLogGroupRequest request) {
        String name = request.logGroupName();
        String arn = context.arn("logs", "log-group:" + name);
        var group = LogGroup.builder().logGroupName(name).logGroupArn(arn).arn(arn + ":*").build();
        context.resources(LogsState.GROUPS)
                .create(Resource.of(name, group).withTags(request.tags()));
        return CreateLogGroupResponse.builder().build();
    }

    private static DeleteLogGroupResponse delete(
            RequestContext context, DeleteLogGroupRequest request) {
        context.resources(LogsState.GROUPS).delete(request.logGroupName());
        return DeleteLogGroupResponse.builder().build();
    }

    private static DescribeLogGroupsResponse describe(
            RequestContext context, DescribeLogGroupsRequest request) {
        String prefix = Objects.requireNonNullElse(request.logGroupNamePrefix(), "");
        var pages =
                Pages.of(
                        message -> AwsErrors.of("InvalidParameterException", message),
                        MAX_PAGE,
                        MAX_PAGE,
                        request.limit(),
                        request.nextToken(),
                        List.of(prefix));
        String last = pages.last(name -> name);
        var page =
                pages.cut(
                        context.resources(LogsState.GROUPS)
                                .list(prefix)
                                .filter(row -> last == null || row.id().compareTo(last) > 0),
                        Resource::id);
        return DescribeLogGroupsResponse.builder()
                .logGroups(page.rows().stream().map(LogGroups::view).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static LogGroup view(Resource<LogGroup> row) {
        return row.model().toBuilder().creationTime(row.createdAtMillis()).build();
    }
}
