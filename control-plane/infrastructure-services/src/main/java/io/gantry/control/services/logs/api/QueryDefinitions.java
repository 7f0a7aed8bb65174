package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;
import static io.gantry.control.services.logs.core.LogsState.QUERY_DEFINITIONS;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import java.util.Objects;
import java.util.UUID;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteQueryDefinitionRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteQueryDefinitionResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeQueryDefinitionsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeQueryDefinitionsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutQueryDefinitionRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutQueryDefinitionResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.QueryDefinition;

/** Serves saved queries. As in AWS, their text is not parsed, and their groups need not exist. */
public final class QueryDefinitions {
    private static final int MAX_GROUPS = 50;
    private static final Paging PAGING = new Paging(1_000, INVALID);

    private QueryDefinitions() {}

    public static void declare(ServiceApi service) {
        service.write(PutQueryDefinitionRequest.class, QueryDefinitions::put).idempotentBy("clientToken");
        service.write(DeleteQueryDefinitionRequest.class, QueryDefinitions::delete);
        service.read(DescribeQueryDefinitionsRequest.class, QueryDefinitions::describe);
    }

    private static SdkPojo put(RequestContext context, PutQueryDefinitionRequest request) {
        INVALID.unless(
                request.logGroupNames().size() <= MAX_GROUPS,
                "A query can read at most " + MAX_GROUPS + " log groups.");
        String given = request.queryDefinitionId();
        String id = given != null
                ? given
                : new UUID(
                                context.node().random().nextLong(),
                                context.node().random().nextLong())
                        .toString();
        var definition = QueryDefinition.builder()
                .queryDefinitionId(id)
                .name(request.name())
                .queryString(request.queryString())
                .queryLanguage(Objects.requireNonNullElse(request.queryLanguageAsString(), "CWLI"))
                .logGroupNames(request.hasLogGroupNames() ? request.logGroupNames() : null)
                .parameters(request.hasParameters() ? request.parameters() : null)
                .lastModified(context.node().clock().nowMillis())
                .build();
        var definitions = context.resources(QUERY_DEFINITIONS);
        var stored = definitions.put(() -> given == null
                ? Resource.of(id, definition)
                : definitions.get(id).withModel(definition));
        return PutQueryDefinitionResponse.builder()
                .queryDefinitionId(stored.id())
                .build();
    }

    private static SdkPojo delete(RequestContext context, DeleteQueryDefinitionRequest request) {
        context.resources(QUERY_DEFINITIONS).delete(request.queryDefinitionId());
        return DeleteQueryDefinitionResponse.builder().success(true).build();
    }

    private static SdkPojo describe(RequestContext context, DescribeQueryDefinitionsRequest request) {
        String prefix = LogRequests.orEmpty(request.queryDefinitionNamePrefix());
        var page = PAGING.page(
                request,
                QUERY_DEFINITIONS
                        .list(context.state(), "")
                        .filter(row -> row.model().name().startsWith(prefix))
                        .filter(row -> request.queryLanguage() == null
                                || request.queryLanguage() == row.model().queryLanguage()));
        return DescribeQueryDefinitionsResponse.builder()
                .queryDefinitions(page.map(Resource::model))
                .nextToken(page.nextToken())
                .build();
    }
}
