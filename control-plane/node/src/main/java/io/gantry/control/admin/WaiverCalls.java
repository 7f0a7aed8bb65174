package io.gantry.control.admin;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.aws.core.Waivers.WaivedMember;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adds and removes {@link Waivers}. Each call answers with the waivers that then exist. */
public record WaiverCalls(NodeContext node, ApiCatalog catalog, List<ServiceModule> modules) {
    private static final int MAX_LISTED_RESOURCES = 100;

    public Map<String, OperatorCall> byName() {
        return Map.of("waivers", _ -> list(), "waivers-add", this::add, "waivers-remove", this::remove);
    }

    private JsonNode add(JsonNode request) {
        List<String> names =
                names(request).stream().map(this::validate).distinct().toList();
        State root = current();
        try {
            return addMissing(names, root);
        } catch (OperatorRefused raced) {
            // An earlier attempt of the same call may have added them meanwhile.
            return addMissing(names, current());
        }
    }

    private JsonNode addMissing(List<String> names, State root) {
        return commit(names.stream()
                .filter(name -> Waivers.WAIVERS.find(root, name) == null)
                .map(name -> new ResourceCommands.PutResource(Resource.of(name, new Waivers.Waiver(name)))));
    }

    private JsonNode remove(JsonNode request) {
        List<String> held = Waivers.names(current());
        return commit(names(request).stream()
                .map(name -> held.stream()
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .orElseThrow(() -> OperatorRefused.invalid("There is no waiver %s.".formatted(name))))
                .distinct()
                .map(Waivers.WAIVERS::deletion));
    }

    private static List<String> names(JsonNode request) {
        List<String> names = request.path("names")
                .valueStream()
                .map(name -> name.asString("").strip())
                .toList();
        if (names.isEmpty()) {
            throw OperatorRefused.invalid("'names' must list at least one waiver.");
        }
        return names;
    }

    /** Returns the name as the declaration spells it. */
    private String validate(String name) {
        if (modules.stream().anyMatch(module -> module.canWaive(name))) {
            return name;
        }
        return catalog.operations().stream()
                .flatMap(Operation::waivers)
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> OperatorRefused.invalid(
                        Waivers.isProtected(name.substring(name.lastIndexOf(':') + 1))
                                ? "%s cannot be waived: it is about authentication, security groups, policies or TLS."
                                        .formatted(name)
                                : "%s is nothing that Gantry rejects and that can be waived. Use the name that the error gives, such as logs:kmsKeyId or AWS::CloudFront::*."
                                        .formatted(name)));
    }

    private JsonNode commit(Stream<? extends Command> commands) {
        List<Command> all = commands.<Command>map(each -> each).toList();
        if (!all.isEmpty()) {
            new SubmittedCall(node.commands()).accept(Command.Atomic.of(all));
        }
        return list();
    }

    private State current() {
        return SubmittedCall.await(
                node.replica().catchUp().thenApply(_ -> node.replica().state()));
    }

    private JsonNode list() {
        State root = current();
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        ArrayNode waivers = answer.putArray("waivers");
        for (String name : Waivers.names(root)) {
            List<String> resources =
                    root.everywhere().flatMap(region -> relyingOn(name, region)).toList();
            ObjectNode waiver = waivers.addObject().put("name", name).put("resourceCount", resources.size());
            resources.stream().limit(MAX_LISTED_RESOURCES).forEach(waiver.putArray("resources")::add);
        }
        return answer;
    }

    private Stream<String> relyingOn(String name, State region) {
        State root = node.replica().state();
        return Stream.of(
                        Stream.of(EncryptionWaiver.values())
                                .filter(kind -> kind.id().equals(name))
                                .flatMap(kind ->
                                        modules.stream().flatMap(module -> module.unencrypted(kind, root, region))),
                        Waivers.MEMBERS
                                .list(region, "")
                                .map(Resource::model)
                                .filter(member -> member.waiver().equals(name))
                                .map(WaivedMember::arn)
                                .filter(arn -> exists(arn, region)),
                        modules.stream().flatMap(module -> module.relyingOn(name, region)))
                .flatMap(each -> each);
    }

    /** A resource can end without a call that names it, for example with its parent. */
    private boolean exists(String arn, State region) {
        var scope = new Scope(
                node.replica().state(),
                region,
                Check.present(region.realm(), arn).home(),
                "",
                "");
        return catalog.resources().stream()
                .filter(type -> type.isArn(arn))
                .allMatch(type -> type.find(scope, arn) != null);
    }
}
