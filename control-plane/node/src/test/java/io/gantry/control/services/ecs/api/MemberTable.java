package io.gantry.control.services.ecs.api;

import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.EcsRequest;
import software.amazon.awssdk.services.ecs.model.EcsResponse;

/** Determines how each member of each request is handled, by sending requests that differ in it. */
final class MemberTable {
    private static final String HEAD = """
            # ECS API reference

            This page lists how Gantry treats each member (request parameter) of each ECS operation. No member is silently ignored. "Acted on" means that it takes
            effect, "shown" that it is stored and returned, and "refused" that the request fails with an error that names it. A nested member that is not listed is treated
            like its parent. `MembersTest` generates the page by sending each operation with and without each member.
            """;

    private static final MemberProbe.Outcome REFUSED = new MemberProbe.Outcome(MemberProbe.Kind.REFUSED, "");

    private final Map<String, Map<MemberPath, MemberProbe.Outcome>> found = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final CoverageNotes notes = new CoverageNotes("members.txt");

    void fill() {
        for (String operation : new TreeSet<>(new ApiFixture().api.api().operations())) {
            List<RecordedCall> recordings = RequestCorpus.recordings().stream()
                    .filter(each -> each.operation().equals(operation))
                    .toList();
            if (recordings.isEmpty()) {
                problems.add(operation + " has no request in requests.json");
            } else {
                found.put(operation, outcomes(operation, new MemberProbe(recordings)));
            }
        }
        notServed().stream()
                .filter(operation -> !operation.contains("Gateway"))
                .forEach(operation -> problems.add(operation + " is not served, but no gateway"));
        notes.unused().forEach(key -> problems.add(key + " needs no line in members.txt"));
    }

    private Map<MemberPath, MemberProbe.Outcome> outcomes(String operation, MemberProbe probe) {
        var outcomes = new LinkedHashMap<MemberPath, MemberProbe.Outcome>();
        for (MemberPath path : MemberPath.of(operation)) {
            MemberPath parent = path.parent();
            MemberProbe.Outcome above = parent == null ? null : outcomes.get(parent);
            boolean refused =
                    parent != null && above != null && above.kind() == MemberProbe.Kind.REFUSED && probe.lacks(parent);
            MemberProbe.Outcome outcome = refused ? REFUSED : probe.of(path);
            outcomes.put(path, outcome);
            String problem = problem(path, outcome);
            if (problem != null) {
                problems.add(operation + ": " + path + " [" + path.key() + "] " + problem);
            }
        }
        return outcomes;
    }

    private @Nullable String problem(MemberPath path, MemberProbe.Outcome outcome) {
        return switch (outcome.kind()) {
            case ACTS -> null;
            case REFUSED -> {
                notes.of(path.key());
                yield null;
            }
            case KEPT, IGNORED ->
                notes.of(path.key()) == null
                        ? "is " + (outcome.kind() == MemberProbe.Kind.KEPT ? "only shown" : "ignored")
                        : null;
            case UNKNOWN -> "is in no request of requests.json, and not refused by name: " + outcome.detail();
        };
    }

    List<String> problems() {
        return problems;
    }

    /** The table as it is in the documentation. */
    String text() {
        var text = new StringBuilder(HEAD);
        text.append("\nThe operations on gateways, which are distinct from Express services, are not served: ")
                .append(String.join(", ", notServed()))
                .append(". Their answer is the error `UnknownOperationException`.\n");
        found.forEach((operation, outcomes) -> {
            text.append("\n## ").append(operation).append("\n\n| members | |\n|---|---|\n");
            rows(outcomes)
                    .forEach((words, members) -> text.append("| ")
                            .append(String.join(", ", members))
                            .append(" | ")
                            .append(words)
                            .append(" |\n"));
        });
        return text.toString();
    }

    /** The operations of the SDK's client that are not implemented. */
    static Set<String> notServed() {
        var others = new TreeSet<String>();
        for (Method method : EcsClient.class.getMethods()) {
            Class<?>[] parameters = method.getParameterTypes();
            if (parameters.length == 1
                    && EcsRequest.class.isAssignableFrom(parameters[0])
                    && EcsResponse.class.isAssignableFrom(method.getReturnType())) {
                others.add(parameters[0].getSimpleName().replaceAll("Request$", ""));
            }
        }
        others.removeAll(new ApiFixture().api.api().operations());
        return others;
    }

    /** Groups members by their description, omitting those that are handled like their parent. */
    private Map<String, List<String>> rows(Map<MemberPath, MemberProbe.Outcome> outcomes) {
        var rows = new LinkedHashMap<String, List<String>>();
        outcomes.forEach((path, outcome) -> {
            MemberPath parent = path.parent();
            MemberProbe.Outcome above = parent == null ? null : outcomes.get(parent);
            String words = words(path, outcome);
            if (parent == null || above == null || !words(parent, above).equals(words)) {
                rows.computeIfAbsent(words, _ -> new ArrayList<>()).add("`" + path + "`");
            }
        });
        return rows;
    }

    private String words(MemberPath path, MemberProbe.Outcome outcome) {
        CoverageNotes.Note note = outcome.kind() == MemberProbe.Kind.ACTS ? null : notes.of(path.key());
        if (outcome.kind() == MemberProbe.Kind.REFUSED
                && note != null
                && note.words().contains("refused")) {
            return note.words();
        }
        String words = switch (outcome.kind()) {
            case ACTS -> "acted on";
            case REFUSED -> "refused";
            case KEPT, IGNORED, UNKNOWN -> note == null ? "?" : note.words();
        };
        String separator = outcome.kind() == MemberProbe.Kind.REFUSED ? " " : "; ";
        return outcome.detail().isEmpty() ? words : words + separator + outcome.detail();
    }

    /** The members whose declared rule contradicts what the requests and the notes show. */
    List<String> wrongDeclarations() {
        var wrong = new ArrayList<String>();
        for (var operation : new ApiFixture().api.service().operations()) {
            var unseen = new TreeMap<>(
                    operation.members().of(MemberPath.request(operation.name()).newBuilder()));
            var rules = new HashMap<MemberPath, String>();
            for (var each : found.get(operation.name()).entrySet()) {
                MemberPath path = each.getKey();
                String own = unseen.remove(path.toString());
                String rule = own == null ? rules.get(path.parent()) : own;
                rules.put(path, rule);
                String seen = words(path, each.getValue());
                if (!agrees(path, seen, rule)) {
                    wrong.add("%s %s: declared %s, seen %s".formatted(operation.name(), path, rule, seen));
                }
            }
            unseen.keySet().forEach(path -> wrong.add(operation.name() + " has no member " + path));
        }
        return wrong;
    }

    private static boolean agrees(MemberPath path, String seen, String rule) {
        if (seen.equals("refused")) {
            return rule.equals("rejected");
        }
        if (seen.contains("refused: ")) {
            return rule.startsWith("only ")
                    && path.member().knownValues().stream()
                            .map(value -> '`' + value + '`')
                            .allMatch(value -> rule.contains(value) != seen.contains(value));
        }
        if (seen.contains("refused")) {
            return rule.startsWith("only ");
        }
        if (seen.matches("(shown;|shown nowhere|stored|not looked at|acknowledged|checked;).*")) {
            return rule.equals("without effect");
        }
        // The probes have no worker whose lack of encryption would make Gantry reject the member.
        if (rule.matches("only where .*-encryption` is waived")) {
            return true;
        }
        // Some members, such as an exit code, exist only to be shown.
        return rule.equals("acted on") || (seen.equals("shown") && rule.equals("without effect"));
    }
}
