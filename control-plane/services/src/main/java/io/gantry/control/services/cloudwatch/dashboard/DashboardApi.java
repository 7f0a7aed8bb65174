package io.gantry.control.services.cloudwatch.dashboard;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudwatch.core.Dashboard;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.DashboardEntry;
import software.amazon.awssdk.services.cloudwatch.model.DashboardInvalidInputErrorException;
import software.amazon.awssdk.services.cloudwatch.model.DashboardNotFoundErrorException;
import software.amazon.awssdk.services.cloudwatch.model.DeleteDashboardsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DeleteDashboardsResponse;
import software.amazon.awssdk.services.cloudwatch.model.GetDashboardRequest;
import software.amazon.awssdk.services.cloudwatch.model.GetDashboardResponse;
import software.amazon.awssdk.services.cloudwatch.model.ListDashboardsRequest;
import software.amazon.awssdk.services.cloudwatch.model.ListDashboardsResponse;
import software.amazon.awssdk.services.cloudwatch.model.PutDashboardRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutDashboardResponse;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Serves dashboards. A body is returned exactly as it was put. */
public final class DashboardApi {
    private static final int MAX_BODY_BYTES = 256 << 10;
    private static final int MAX_WIDGETS = 500;
    private static final int MAX_DELETED = 100;
    private static final int MAX_PAGE = 1000;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private DashboardApi() {}

    public static void serve(Operations global) {
        global.writes(PutDashboardRequest.class, DashboardApi::put)
                .writes(DeleteDashboardsRequest.class, DashboardApi::delete)
                .reads(GetDashboardRequest.class, DashboardApi::get)
                .reads(ListDashboardsRequest.class, DashboardApi::list);
    }

    public static Permissions permissions() {
        return new Permissions()
                .withoutResource(ListDashboardsRequest.class)
                .all(PutDashboardRequest.class, DashboardApi::named)
                .all(GetDashboardRequest.class, DashboardApi::named)
                .all(DeleteDashboardsRequest.class, DashboardApi::named);
    }

    private static List<Permission> named(Scope scope, SdkPojo request) {
        List<String> names = RequestMembers.texts(request, "dashboardName", "dashboardNames");
        return (names.isEmpty() ? List.of("*") : names)
                .stream()
                        .map(name -> scope.on(Dashboard.arn(scope.region().account(), name)))
                        .toList();
    }

    private static PutDashboardResponse put(RequestContext context, PutDashboardRequest request) {
        String name = request.dashboardName();
        if (!name.matches("[\\w-]{1,255}")) {
            throw AwsErrors.of(
                    "InvalidParameterValue",
                    "DashboardName must be 1 to 255 letters, digits, hyphens and underscores.");
        }
        // Editors put a byte order mark before a file's text.
        String body = request.dashboardBody().replaceFirst("^\\x{FEFF}", "");
        String problem = validate(body);
        if (problem != null) {
            throw DashboardInvalidInputErrorException.builder()
                    .message("The dashboard body is invalid: " + problem)
                    .build();
        }
        var dashboard = new Dashboard(body, context.node().clock().nowMillis());
        var dashboards = context.resources(Dashboard.TYPE);
        dashboards.put(
                () -> {
                    Resource<Dashboard> old = dashboards.find(name);
                    return old == null ? Resource.of(name, dashboard) : old.withModel(dashboard);
                });
        return PutDashboardResponse.builder().dashboardValidationMessages(List.of()).build();
    }

    private static @Nullable String validate(String body) {
        if (size(body) > MAX_BODY_BYTES) {
            return "it is larger than " + MAX_BODY_BYTES + " bytes";
        }
        try {
            JsonNode widgets = JSON.readTree(body).path("widgets");
            if (!widgets.isArray() || widgets.size() > MAX_WIDGETS) {
                return "it must be an object with an array of at most " + MAX_WIDGETS + " widgets";
            }
            return widgets.valueStream().allMatch(JsonNode::isObject)
                    ? null
                    : "each widget must be an object";
        } catch (JacksonException malformed) {
            return "it is not JSON: " + malformed.getOriginalMessage();
        }
    }

    private static Resource<Dashboard> find(RequestContext context, String name) {
        Resource<Dashboard> row = context.resources(Dashboard.TYPE).find(name);
        if (row == null) {
            throw DashboardNotFoundErrorException.builder()
                    .message(Dashboard.TYPE.notFound(name).message())
                    .build();
        }
        return row;
    }

    private static long size(String body) {
        return body.getBytes(StandardCharsets.UTF_8).length;
    }

    private static GetDashboardResponse get(RequestContext context, GetDashboardRequest request) {
        Resource<Dashboard> row = find(context, request.dashboardName());
        return GetDashboardResponse.builder()
                .dashboardName(row.id())
                .dashboardArn(Dashboard.arn(context.region().account(), row.id()))
                .dashboardBody(row.model().body())
                .build();
    }

    private static ListDashboardsResponse list(
            RequestContext context, ListDashboardsRequest request) {
        String prefix = Objects.requireNonNullElse(request.dashboardNamePrefix(), "");
        var pages =
                Pages.of(
                        message -> AwsErrors.of("InvalidParameterValue", message),
                        MAX_PAGE,
                        MAX_PAGE,
                        null,
                        request.nextToken(),
                        List.of(prefix));
        String last = pages.last(name -> name);
        var page =
                pages.cut(
                        context.resources(Dashboard.TYPE)
                                .list(prefix)
                                .filter(row -> last == null || row.id().compareTo(last) > 0),
                        Resource::id);
        return ListDashboardsResponse.builder()
                .dashboardEntries(
                        page.rows().stream()
                                .map(
                                        row ->
                                                DashboardEntry.builder()
                                                        .dashboardName(row.id())
                                                        .dashboardArn(
                                                                Dashboard.arn(
                                                                        context.region().account(),
                                                                        row.id()))
                                                        .lastModified(
                                                                Instant.ofEpochMilli(
                                                                        row.model()
                                                                                .modifiedAtMillis()))
                                                        .size(size(row.model().body()))
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    /** Deletes none if one of the dashboards does not exist. */
    private static DeleteDashboardsResponse delete(
            RequestContext context, DeleteDashboardsRequest request) {
        List<String> names =
                RequestMembers.texts(request, "dashboardNames").stream().distinct().toList();
        if (names.isEmpty() || names.size() > MAX_DELETED) {
            throw AwsErrors.of(
                    "InvalidParameterValue",
                    "DashboardNames must have 1 to " + MAX_DELETED + " members.");
        }
        if (context.part(names.getFirst()).earlierReply() == null) {
            names.forEach(name -> find(context, name));
        }
        names.forEach(name -> context.part(name).resources(Dashboard.TYPE).delete(name));
        return DeleteDashboardsResponse.builder().build();
    }
}
