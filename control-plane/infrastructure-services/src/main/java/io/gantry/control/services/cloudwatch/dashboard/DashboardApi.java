package io.gantry.control.services.cloudwatch.dashboard;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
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
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final ErrorType INVALID = new ErrorType("InvalidParameterValue");
    private static final Paging PAGING = new Paging(1000, INVALID);
    private static final ApiResource<Dashboard> DASHBOARD = ApiResource.of(
                    Dashboard.TYPE, "cloudwatch:dashboard", "dashboard/")
            .namedBy("DashboardName", "DashboardNames")
            .notFound(DashboardApi::notFound)
            .global();

    private DashboardApi() {}

    public static void declare(ServiceApi service) {
        service.write(PutDashboardRequest.class, DashboardApi::put)
                .creates(DASHBOARD)
                .withoutEffect("Tags");
        service.writeVoid(DeleteDashboardsRequest.class, DashboardApi::delete).on(DASHBOARD);
        service.read(GetDashboardRequest.class, DashboardApi::get).on(DASHBOARD);
        service.read(ListDashboardsRequest.class, DashboardApi::list);
    }

    private static PutDashboardResponse put(RequestContext context, PutDashboardRequest request) {
        String name = request.dashboardName();
        INVALID.unless(
                name.matches("[\\w-]{1,255}"),
                "DashboardName must be 1 to 255 letters, digits, hyphens and underscores.");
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
        dashboards.put(() -> {
            Resource<Dashboard> old = dashboards.find(name);
            return old == null ? Resource.of(name, dashboard) : old.withModel(dashboard);
        });
        return PutDashboardResponse.builder()
                .dashboardValidationMessages(List.of())
                .build();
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
            return widgets.valueStream().allMatch(JsonNode::isObject) ? null : "each widget must be an object";
        } catch (JacksonException malformed) {
            return "it is not JSON: " + malformed.getOriginalMessage();
        }
    }

    private static RuntimeException notFound(String name) {
        return DashboardNotFoundErrorException.builder()
                .message(Dashboard.TYPE.notFound(name).message())
                .build();
    }

    private static long size(String body) {
        return body.getBytes(StandardCharsets.UTF_8).length;
    }

    private static GetDashboardResponse get(RequestContext context, GetDashboardRequest request) {
        Resource<Dashboard> row = DASHBOARD.get(context, request);
        return GetDashboardResponse.builder()
                .dashboardName(row.id())
                .dashboardArn(DASHBOARD.arn(context.scope(), row))
                .dashboardBody(row.model().body())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListDashboardsRequest request) {
        String prefix = RequestMembers.text(request, "DashboardNamePrefix");
        var page = PAGING.page(request, context.resources(Dashboard.TYPE).list(prefix));
        return ListDashboardsResponse.builder()
                .dashboardEntries(page.map(row -> entry(context, row)))
                .nextToken(page.nextToken())
                .build();
    }

    private static DashboardEntry entry(RequestContext context, Resource<Dashboard> row) {
        return DashboardEntry.builder()
                .dashboardName(row.id())
                .dashboardArn(DASHBOARD.arn(context.scope(), row))
                .lastModified(Instant.ofEpochMilli(row.model().modifiedAtMillis()))
                .size(size(row.model().body()))
                .build();
    }

    /** Deletes none if one of the dashboards does not exist. */
    private static void delete(RequestContext context, DeleteDashboardsRequest request) {
        Scope scope = context.scope();
        List<String> names = RequestMembers.texts(request, "DashboardNames").stream()
                .map(name -> Objects.requireNonNullElse(DASHBOARD.nameIn(scope, name), name))
                .distinct()
                .toList();
        INVALID.unless(
                !names.isEmpty() && names.size() <= MAX_DELETED,
                "DashboardNames must have 1 to " + MAX_DELETED + " members.");
        if (context.part(names.getFirst()).earlierReply() == null) {
            names.forEach(name -> DASHBOARD.get(scope, name));
        }
        names.forEach(name -> context.part(name).resources(Dashboard.TYPE).delete(name));
    }
}
