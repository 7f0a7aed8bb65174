package io.gantry.control.services.engines.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.EngineState.SubnetGroup;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;

/** Serves DB and cache subnet groups. */
public record SubnetGroupApi(RowKind<SubnetGroup> kind) {
    public static final String DEFAULT = "default";
    private static final int MAX_SUBNETS = 20;

    public static RowKind<SubnetGroup> kind(String type, String noun, RowKind.Errors errors) {
        return new RowKind<>(EngineState.SUBNET_GROUPS, type, noun, noun + "Name", errors)
                .withDefaults(
                        (scope, name) -> name.equals(DEFAULT) ? EngineState.subnetGroup(scope.state(), "") : null);
    }

    public void declare(
            ServiceApi service,
            Class<? extends SdkPojo> create,
            Class<? extends SdkPojo> describe,
            Class<? extends SdkPojo> modify,
            Class<? extends SdkPojo> delete) {
        service.write(create, this::create).creates(kind.resource());
        service.read(describe, this::describe).on(kind.resource()).otherMembers(ParameterGroupApi.IGNORED_FILTERS);
        service.write(modify, this::modify).on(kind.resource());
        service.writeVoid(delete, this::delete).on(kind.resource());
    }

    private SdkPojo describe(RequestContext context, SdkPojo request) {
        return kind.describe(context, request, _ -> true, row -> view(context.scope(), row));
    }

    private SdkPojo modify(RequestContext context, SdkPojo request) {
        Resource<SubnetGroup> modified =
                kind.update(context, request, (row, commands) -> configured(context.state(), row, request, commands));
        return kind.respond(request, view(context.scope(), modified));
    }

    private void delete(RequestContext context, SdkPojo request) {
        kind.withOwnErrors(() -> kind.resource().delete(context, request));
    }

    private SdkPojo create(RequestContext context, SdkPojo request) {
        String name = kind.nameIn(request);
        RowKind.INVALID.unless(
                name.matches("[A-Za-z0-9][A-Za-z0-9._ -]{0,254}"),
                "The name must have at most 255 letters, digits, spaces, periods, underscores and hyphens.");
        return kind.respond(
                request,
                view(
                        context.scope(),
                        kind.create(context, request, commands -> newGroup(context, request, name, commands))));
    }

    private Resource<SubnetGroup> newGroup(
            RequestContext context, SdkPojo request, String name, List<Command> commands) {
        return configured(
                context.state(), Resource.of(kind.id(name), new SubnetGroup("", "", List.of())), request, commands);
    }

    private Resource<SubnetGroup> configured(
            State state, Resource<SubnetGroup> row, SdkPojo request, List<Command> commands) {
        SubnetGroup old = row.model();
        List<String> given = RequestMembers.texts(request, "SubnetIds");
        List<String> subnets = given.isEmpty()
                ? old.subnets()
                : given.stream().distinct().sorted().toList();
        RowKind.INVALID.unless(subnets.size() <= MAX_SUBNETS, "A group can have at most 20 subnets.");
        Reply.Rejected invalid = TaskInterfaces.validate(state, new TaskInterfaces.Request(subnets, List.of(), false));
        if (invalid != null) {
            throw AwsErrors.of("InvalidSubnet", invalid.message());
        }
        String vpc = Check.present(Ec2State.SUBNETS.find(DefaultVpc.include(state), subnets.getFirst()), subnets)
                .model()
                .vpcId();
        RowKind.INVALID.unless(
                old.vpcId().isEmpty() || old.vpcId().equals(vpc), "The new subnets are not in the group's VPC.");
        ServerRequests.storeVpc(state, vpc, commands);
        String description = ParameterGroupApi.description(request, kind.noun() + "Description");
        return row.withModel(new SubnetGroup(description.isEmpty() ? old.description() : description, vpc, subnets))
                .withReferences(
                        subnets.stream().map(Ec2State.SUBNETS::reference).toList());
    }

    public static String zoneOf(State state, String subnetId) {
        var subnet = Ec2State.SUBNETS.find(DefaultVpc.include(state), subnetId);
        return subnet == null ? "" : subnet.model().availabilityZone();
    }

    public Map<String, Object> view(Scope scope, Resource<SubnetGroup> row) {
        Map<String, Object> members = kind.identity(scope, row);
        members.putAll(Map.of(
                kind.noun() + "Description",
                row.model().description(),
                "VpcId",
                row.model().vpcId(),
                "SubnetGroupStatus",
                "Complete",
                "Subnets",
                row.model().subnets().stream().map(id -> subnetView(scope, id)).toList()));
        return members;
    }

    private static Map<String, Object> subnetView(Scope scope, String id) {
        return Map.of(
                "SubnetIdentifier",
                id,
                "SubnetStatus",
                "Active",
                "SubnetAvailabilityZone",
                Map.of("Name", zoneOf(scope.state(), id)));
    }
}
