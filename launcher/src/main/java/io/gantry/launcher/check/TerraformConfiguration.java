package io.gantry.launcher.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The references between the declarations of a plan, followed through the variables and outputs of modules. A plan
 * omits local values and dynamic blocks, so what they refer to is not known.
 */
final class TerraformConfiguration {
    private static final String KEY = "\\[(?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^]\"]*+)]";
    private static final Pattern KEYS = Pattern.compile(KEY);
    private static final Pattern REFERENCE =
            Pattern.compile("((?:data\\.)?[\\w-]++\\.[\\w-]++)(" + KEY + ")?(?:\\.([\\w-]++))?.*");

    /**
     * A resource that an expression refers to.
     *
     * @param key such as {@code [0]}; empty if the reference has none
     * @param attribute empty if the plan does not show it
     */
    record Target(String declaration, String key, String attribute) {}

    /**
     * What an expression refers to.
     *
     * @param hidden whether it uses a local value
     * @param mixed whether it also uses something that is no resource
     */
    record Targets(List<Target> resources, boolean hidden, boolean mixed) {}

    /** An expression, and the prefix of the addresses in its module. */
    private record Scoped(String module, JsonNode expression) {}

    private final Map<String, Scoped> resources = new LinkedHashMap<>();

    /** The variables and outputs of modules, such as {@code module.a.var.b} and {@code module.a.output.c}. */
    private final Map<String, Scoped> values = new HashMap<>();

    private final Map<String, List<String>> outputsByModule = new HashMap<>();
    private final Map<String, Set<String>> needs = new HashMap<>();
    private final Map<String, Set<String>> neededBy = new HashMap<>();

    TerraformConfiguration(JsonNode root) {
        var calls = new HashMap<String, Scoped>();
        addModule(root, "", calls);
        values.forEach((name, value) -> addEdges(name, value.module(), value.expression()));
        resources.forEach((name, resource) -> addDeclaration(name, resource));
        calls.forEach((name, call) -> addDeclaration(name + "call", call));
    }

    static String withoutKeys(String address) {
        return KEYS.matcher(address).replaceAll("");
    }

    private void addModule(JsonNode module, String prefix, Map<String, Scoped> calls) {
        for (JsonNode resource : module.path("resources")) {
            String name = prefix + resource.path("address").asString("");
            resources.put(name, new Scoped(prefix, resource));
            addEdge(prefix + "all", name);
        }
        module.path("outputs").properties().forEach(output -> {
            String name = prefix + "output." + output.getKey();
            values.put(name, new Scoped(prefix, output.getValue()));
            outputsByModule.computeIfAbsent(prefix, _ -> new ArrayList<>()).add(name);
            addEdge(name, prefix + "call");
        });
        module.path("module_calls").properties().forEach(call -> {
            String inner = prefix + "module." + call.getKey() + '.';
            calls.put(inner, new Scoped(prefix, call.getValue()));
            addEdge(prefix + "all", inner + "all");
            call.getValue()
                    .path("expressions")
                    .properties()
                    .forEach(each -> values.put(inner + "var." + each.getKey(), new Scoped(prefix, each.getValue())));
            addModule(call.getValue().path("module"), inner, calls);
        });
    }

    /** The arguments of a module call are dependencies only of what uses them. */
    private void addDeclaration(String name, Scoped declared) {
        addEdge(name, declared.module() + "call");
        Stream.of("count_expression", "for_each_expression", "provisioners", "expressions")
                .filter(part -> resources.containsKey(name) || !part.equals("expressions"))
                .forEach(part ->
                        addEdges(name, declared.module(), declared.expression().path(part)));
        for (JsonNode each : declared.expression().path("depends_on")) {
            String other = declared.module() + withoutKeys(each.asString(""));
            addEdge(name, resources.containsKey(other) ? other : other + ".all");
            names(declared.module(), each.asString("")).forEach(value -> addEdge(name, value));
        }
    }

    private void addEdges(String name, String module, JsonNode expression) {
        references(expression).forEach(reference -> names(module, reference).forEach(other -> addEdge(name, other)));
    }

    private void addEdge(String from, String to) {
        needs.computeIfAbsent(from, _ -> new LinkedHashSet<>()).add(to);
        neededBy.computeIfAbsent(to, _ -> new LinkedHashSet<>()).add(from);
    }

    /** Terraform follows each reference with its shorter forms, which are left out here. */
    private static List<String> references(JsonNode expression) {
        var all = new ArrayList<String>();
        for (JsonNode list : expression.findValues("references")) {
            String previous = "";
            for (JsonNode item : list) {
                String reference = item.asString("");
                if (!previous.startsWith(reference + '.') && !previous.startsWith(reference + '[')) {
                    all.add(reference);
                }
                previous = reference;
            }
        }
        return all;
    }

    /** The resources, variables or outputs that a reference names. */
    private List<String> names(String module, String reference) {
        Matcher parts = REFERENCE.matcher(reference);
        if (!parts.matches()) {
            return List.of();
        }
        String name = module + parts.group(1);
        if (!reference.startsWith("module.")) {
            return List.of(name);
        }
        return parts.group(3) == null
                ? outputsByModule.getOrDefault(name + '.', List.of())
                : List.of(name + ".output." + parts.group(3));
    }

    /** The declarations of resources and data sources, by address. */
    Collection<String> declarations() {
        return resources.keySet();
    }

    /** Missing if the plan has no configuration. */
    JsonNode declaration(String address) {
        Scoped declared = resources.get(address);
        return declared == null ? MissingNode.getInstance() : declared.expression();
    }

    /** The declarations that one needs, directly or not. */
    Set<String> dependencies(String address) {
        return reachable(List.of(address), needs);
    }

    /** These declarations, and those that need one of them, directly or not. */
    Set<String> withDependents(Collection<String> addresses) {
        Set<String> all = reachable(addresses, neededBy);
        all.addAll(addresses);
        return all;
    }

    private Set<String> reachable(Collection<String> start, Map<String, Set<String>> edges) {
        var seen = new LinkedHashSet<String>();
        var open = new ArrayDeque<>(start);
        while (!open.isEmpty()) {
            edges.getOrDefault(open.remove(), Set.of()).stream()
                    .filter(seen::add)
                    .forEach(open::add);
        }
        seen.retainAll(resources.keySet());
        return seen;
    }

    /** The resources from which an argument of a declaration takes its value. */
    Targets targets(String address, JsonNode expression) {
        Scoped declared = resources.get(address);
        var found = new LinkedHashSet<Target>();
        var seen = new HashSet<String>();
        var open = new ArrayDeque<Scoped>();
        boolean hidden = false;
        boolean mixed = false;
        if (declared != null) {
            open.add(new Scoped(declared.module(), expression));
            if (references(expression).stream().anyMatch(each -> each.startsWith("each.value"))) {
                open.add(new Scoped(declared.module(), declared.expression().path("for_each_expression")));
            }
        }
        while (!open.isEmpty()) {
            Scoped next = open.remove();
            mixed |= references(next.expression()).isEmpty();
            for (String reference : references(next.expression())) {
                hidden |= reference.startsWith("local.");
                Matcher parts = REFERENCE.matcher(reference);
                for (String name : names(next.module(), reference)) {
                    Scoped value = values.get(name);
                    if (resources.containsKey(name) && parts.matches()) {
                        found.add(new Target(name, group(parts, 2), group(parts, 3)));
                    } else if (value == null) {
                        mixed = true;
                    } else if (seen.add(name)) {
                        open.add(value);
                    }
                }
            }
        }
        return new Targets(List.copyOf(found), hidden, mixed);
    }

    private static String group(Matcher parts, int group) {
        return parts.group(group) == null ? "" : parts.group(group);
    }
}
