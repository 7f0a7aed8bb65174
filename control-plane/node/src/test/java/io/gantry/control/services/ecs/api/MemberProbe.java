package io.gantry.control.services.ecs.api;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Shape.Member;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Sends requests of one operation that differ from valid ones in one member. */
final class MemberProbe {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final List<RecordedCall> recordings;
    private final IdentityHashMap<RecordedCall, RequestEffect> expected = new IdentityHashMap<>();

    /** How a member is handled. */
    enum Kind {
        /** Omitting or changing it changes the behaviour. */
        ACTS,
        /** It changes only what is returned or stored. */
        KEPT,
        /** It makes no difference at all. */
        IGNORED,
        /** It causes the request to be rejected. */
        REFUSED,
        /** It is accepted, and none of the valid requests has it. */
        UNKNOWN
    }

    /**
     * The result of probing a member.
     *
     * @param detail the rejected values, or the response
     */
    record Outcome(Kind kind, String detail) {}

    MemberProbe(List<RecordedCall> recordings) {
        this.recordings = recordings;
        recordings.forEach(
                each -> expected.put(each, RequestEffect.of(each, each.call().request())));
    }

    /** Whether none of the valid requests has a member. */
    boolean lacks(MemberPath path) {
        return recordings.stream()
                .allMatch(each -> path.owners(each.call().request()).isEmpty());
    }

    Outcome of(MemberPath path) {
        return lacks(path) ? added(path) : changed(path);
    }

    private Outcome added(MemberPath path) {
        RecordedCall closest = recordings.stream()
                .max(Comparator.comparingInt(each -> path.depth(each.call().request())))
                .orElseThrow();
        ObjectNode request = closest.call().request().deepCopy();
        int depth = path.depth(request);
        path.addTo(request);
        RequestEffect effect = RequestEffect.of(closest, request);
        List<String> added = path.members().subList(depth, path.members().size()).stream()
                .map(Member::name)
                .toList();
        return effect.refuses(added)
                ? new Outcome(Kind.REFUSED, "")
                : new Outcome(Kind.UNKNOWN, request + " -> " + effect.error());
    }

    private Outcome changed(MemberPath path) {
        var kinds = new TreeSet<Kind>();
        var refused = new TreeSet<String>();
        var taken = new TreeSet<String>();
        for (RecordedCall recording : recordings) {
            int places = path.owners(recording.call().request()).size();
            for (int place = 0; place < places; place++) {
                JsonNode value =
                        path.owners(recording.call().request()).get(place).path(path.name());
                taken.add(value.isArray() ? value.path(0).asString("") : value.asString(""));
                if (!kinds.contains(Kind.ACTS)
                        || (place == 0 && !path.member().knownValues().isEmpty())) {
                    for (JsonNode other : others(path.member(), value)) {
                        Kind kind = kind(recording, path, place, other, refused);
                        kinds.add(kind);
                        if (kind == Kind.ACTS && path.member().knownValues().isEmpty()) {
                            break;
                        }
                    }
                }
            }
        }
        return outcome(kinds, refused, taken);
    }

    private static Outcome outcome(Set<Kind> kinds, Set<String> refused, Set<String> taken) {
        refused.removeAll(taken);
        String but = refused.isEmpty() ? "" : "refused: " + quoted(refused);
        for (Kind kind : List.of(Kind.ACTS, Kind.KEPT, Kind.IGNORED)) {
            if (kinds.contains(kind)) {
                return kind == Kind.IGNORED && !refused.isEmpty()
                        ? new Outcome(Kind.REFUSED, "but for " + quoted(taken))
                        : new Outcome(kind, but);
            }
        }
        // Its other values are rejected, so the server does read the member.
        return new Outcome(Kind.ACTS, but);
    }

    private static String quoted(Set<String> values) {
        return "`" + String.join("`, `", values) + '`';
    }

    private Kind kind(RecordedCall recording, MemberPath path, int place, JsonNode other, Set<String> refused) {
        ObjectNode request = recording.call().request().deepCopy();
        ObjectNode owner = path.owners(request).get(place);
        if (other.isNull()) {
            owner.remove(path.name());
        } else {
            owner.set(path.name(), other);
        }
        RequestEffect effect = RequestEffect.of(recording, request);
        RequestEffect baseline = Check.present(expected.get(recording), recording);
        if (!effect.error().equals(baseline.error())) {
            String text = other.isArray() ? other.path(0).asString("") : other.asString("");
            if (effect.error().contains("with value '" + text + "' is not supported")
                    || effect.error().contains(path.name() + "' is not supported")) {
                refused.add(text);
            }
            return baseline.error().isEmpty() ? Kind.REFUSED : Kind.ACTS;
        }
        return !effect.done().equals(baseline.done())
                ? Kind.ACTS
                : effect.shown().equals(baseline.shown()) ? Kind.IGNORED : Kind.KEPT;
    }

    /** Other values for a member; the last one stands for omitting it. */
    private static List<JsonNode> others(Member member, JsonNode value) {
        var others = new ArrayList<JsonNode>();
        if (!member.knownValues().isEmpty()) {
            for (String known : member.knownValues()) {
                if (value.isArray()) {
                    others.add(JSON.arrayNode().add(known));
                } else if (!known.equals(value.asString(""))) {
                    others.add(JSON.stringNode(known));
                }
            }
        } else if (value.isBoolean()) {
            others.add(JSON.booleanNode(!value.asBoolean()));
        } else if (value.isInt()) {
            others.add(JSON.numberNode(value.asInt() + 1));
        } else if (value.isDouble()) {
            others.add(JSON.numberNode(value.asDouble() + 5));
        } else if (value.isString()) {
            others.add(JSON.stringNode(value.asString() + "x"));
        }
        others.add(JSON.nullNode());
        return others;
    }
}
