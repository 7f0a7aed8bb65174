package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.INVALID;
import static io.gantry.control.services.rds.api.RdsResources.OPTION_GROUPS;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.engines.api.ParameterGroupApi;
import io.gantry.control.services.engines.core.EngineState.ParameterGroup;
import io.gantry.control.services.rds.core.RdsEngine;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.rds.model.CreateOptionGroupRequest;
import software.amazon.awssdk.services.rds.model.DeleteOptionGroupRequest;
import software.amazon.awssdk.services.rds.model.DescribeOptionGroupsRequest;

/** Serves option groups, which Terraform's modules create. They can have no options. */
final class OptionGroupApi {
    private OptionGroupApi() {}

    static void declare(ServiceApi service) {
        var group = OPTION_GROUPS.resource();
        service.write(CreateOptionGroupRequest.class, OptionGroupApi::create).creates(group);
        service.read(DescribeOptionGroupsRequest.class, OptionGroupApi::describe)
                .on(group)
                .withoutEffect("Filters");
        service.writeVoid(
                        DeleteOptionGroupRequest.class,
                        (context, request) -> OPTION_GROUPS.withOwnErrors(() -> group.delete(context, request)))
                .on(group);
    }

    private static SdkPojo describe(RequestContext context, DescribeOptionGroupsRequest request) {
        return OPTION_GROUPS.describe(
                context, request, row -> matchesEngine(request, row), row -> view(context.scope(), row));
    }

    private static boolean matchesEngine(DescribeOptionGroupsRequest request, Resource<ParameterGroup> row) {
        return request.engineName() == null
                || row.model()
                        .family()
                        .startsWith(request.engineName() + ' ' + Objects.toString(request.majorEngineVersion(), ""));
    }

    private static SdkPojo create(RequestContext context, CreateOptionGroupRequest request) {
        String family = request.engineName() + ' ' + request.majorEngineVersion();
        INVALID.unless(
                RdsEngine.ofFamily(request.engineName() + request.majorEngineVersion()) != null,
                "Gantry does not run " + family + '.');
        var row = Resource.of(
                OPTION_GROUPS.id(OPTION_GROUPS.newName(request, 255)),
                new ParameterGroup(
                        family, ParameterGroupApi.description(request, "OptionGroupDescription"), Map.of(), Map.of()));
        return OPTION_GROUPS.respond(request, view(context.scope(), OPTION_GROUPS.create(context, request, _ -> row)));
    }

    private static Map<String, Object> view(Scope scope, Resource<ParameterGroup> row) {
        String[] family = row.model().family().split(" ", 2);
        Map<String, Object> members = OPTION_GROUPS.identity(scope, row);
        members.putAll(Map.of(
                "EngineName",
                family[0],
                "MajorEngineVersion",
                family[1],
                "OptionGroupDescription",
                row.model().description(),
                "Options",
                List.of()));
        return members;
    }
}
