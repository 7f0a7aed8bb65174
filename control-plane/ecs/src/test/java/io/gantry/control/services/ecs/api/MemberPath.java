package io.gantry.control.services.ecs.api;

import io.gantry.common.wire.Shape;
import io.gantry.common.wire.Shape.ListOf;
import io.gantry.common.wire.Shape.MapOf;
import io.gantry.common.wire.Shape.Member;
import io.gantry.common.wire.Shape.Scalar;
import io.gantry.common.wire.Shape.Structure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EcsRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The path to a member of a request, at any depth.
 *
 * @param members from the top-level member down to this one
 */
record MemberPath(List<Member> members) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** All members of a request, in the model's order, without recursing into a structure twice. */
    static List<MemberPath> of(String operation) {
        var found = new ArrayList<MemberPath>();
        walk(request(operation), List.of(), new HashSet<>(), found);
        return found;
    }

    static Structure request(String operation) {
        try {
            String type = EcsRequest.class.getPackageName() + '.' + operation + "Request";
            return Structure.of(Class.forName(type));
        } catch (ClassNotFoundException unknown) {
            throw new IllegalArgumentException(operation, unknown);
        }
    }

    private static void walk(Structure owner, List<Member> above, Set<Structure> open, List<MemberPath> found) {
        if (!open.add(owner)) {
            return;
        }
        for (Member member : owner.members().values()) {
            var members = new ArrayList<>(above);
            members.add(member);
            found.add(new MemberPath(List.copyOf(members)));
            Structure inner = structure(member.shape());
            if (inner != null) {
                walk(inner, members, open, found);
            }
        }
        open.remove(owner);
    }

    private static @Nullable Structure structure(Shape shape) {
        return switch (shape) {
            case Structure structure -> structure;
            case ListOf list -> structure(list.element());
            case MapOf map -> structure(map.value());
            case Scalar _ -> null;
        };
    }

    Member member() {
        return members.getLast();
    }

    String name() {
        return member().name();
    }

    /** The class that has the member, and its name, whichever request it is in. */
    String key() {
        return member().owner().toString().replaceAll("Request$", "") + '.' + name();
    }

    /** The enclosing member; null for a top-level one. */
    @Nullable MemberPath parent() {
        return members.size() == 1 ? null : new MemberPath(members.subList(0, members.size() - 1));
    }

    @Override
    public String toString() {
        return members.stream().map(Member::name).collect(Collectors.joining("."));
    }

    /** The objects of a request that have the member. */
    List<ObjectNode> owners(ObjectNode request) {
        List<JsonNode> level = List.of(request);
        for (Member step : members.subList(0, members.size() - 1)) {
            var next = new ArrayList<JsonNode>();
            for (JsonNode each : level) {
                JsonNode value = each.path(step.name());
                if (value.isArray()) {
                    value.forEach(next::add);
                } else {
                    next.add(value);
                }
            }
            level = next;
        }
        return level.stream()
                .filter(each -> each.has(name()))
                .map(ObjectNode.class::cast)
                .toList();
    }

    /** How many steps towards the member are in a request already. */
    int depth(ObjectNode request) {
        JsonNode node = request;
        int depth = 0;
        for (Member step : members) {
            node = (node.isArray() ? node.path(0) : node).path(step.name());
            if (node.isMissingNode()) {
                return depth;
            }
            depth++;
        }
        return depth;
    }

    /** Adds the member with a valid value, and the structures that enclose it. */
    void addTo(ObjectNode request) {
        ObjectNode node = request;
        for (Member step : members) {
            if (!node.has(step.name())) {
                node.set(step.name(), sample(step));
            }
            JsonNode value = node.path(step.name());
            if (value instanceof ArrayNode list && list.isEmpty()) {
                list.add(sample(((ListOf) step.shape()).element(), step));
            }
            JsonNode inner = value.isArray() ? value.path(0) : value;
            if (inner instanceof ObjectNode object) {
                node = object;
            }
        }
    }

    /** A valid value that has only the required members. */
    static JsonNode sample(Member member) {
        return sample(member.shape(), member);
    }

    private static JsonNode sample(Shape shape, Member member) {
        return switch (shape) {
            case Structure structure -> {
                ObjectNode object = JSON.objectNode();
                Collection<Member> members = structure.members().values();
                members.stream().filter(Member::required).forEach(each -> object.set(each.name(), sample(each)));
                // An empty structure would have no effect.
                members.stream()
                        .filter(_ -> object.isEmpty())
                        .findFirst()
                        .ifPresent(each -> object.set(each.name(), sample(each)));
                yield object;
            }
            case ListOf list -> JSON.arrayNode().add(sample(list.element(), member));
            case MapOf map -> JSON.objectNode().set("a", sample(map.value(), member));
            case Scalar scalar -> sample(scalar, member);
        };
    }

    private static JsonNode sample(Scalar scalar, Member member) {
        return switch (scalar) {
            case STRING, BLOB ->
                JSON.stringNode(
                        member.knownValues().isEmpty()
                                ? "some"
                                : member.knownValues().getFirst());
            case BOOLEAN -> JSON.booleanNode(true);
            case SHORT, INTEGER, LONG -> JSON.numberNode(50);
            case FLOAT, DOUBLE -> JSON.numberNode(50.5);
            case TIMESTAMP -> JSON.numberNode(1_800_000_000);
            case DOCUMENT -> JSON.objectNode().put("a", 1);
        };
    }
}
