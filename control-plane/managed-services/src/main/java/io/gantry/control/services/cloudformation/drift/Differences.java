package io.gantry.control.services.cloudformation.drift;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Finds where an actual value differs from an expected one. The order of most lists does not count. */
final class Differences {
    private static final Pattern ORDERED = Pattern.compile(".*/(PlacementStrategy|Command|EntryPoint)");
    /** A side that lacks the value has a missing or null node. */
    record Difference(String path, JsonNode expected, JsonNode actual) {}

    private final @Nullable String account;
    private final List<Difference> found = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();

    private Differences(@Nullable String account) {
        this.account = account;
    }

    /** Compares whole values, so a member that only one side has is a difference. */
    static Differences exact(String path, JsonNode expected, JsonNode actual) {
        return new Differences(null).compare(path, expected, actual);
    }

    /**
     * Compares what is expected with a model, which may add defaults and give ARNs for names.
     *
     * @param account in which the ARNs of other accounts resolve
     */
    static Differences withModel(String path, JsonNode expected, JsonNode model, String account) {
        return new Differences(account).compare(path, expected, model);
    }

    List<Difference> found() {
        return found;
    }

    /** The paths of expected values that the model has no member for. */
    List<String> unknown() {
        return unknown;
    }

    private Differences compare(String path, JsonNode expected, JsonNode actual) {
        if (expected.isObject() && actual.isObject()) {
            compareObjects(path, expected, actual);
        } else if (expected.isArray()
                && actual.isArray()
                && ORDERED.matcher(path).matches()) {
            for (int at = 0; at < Math.max(expected.size(), actual.size()); at++) {
                compare(path + '/' + at, expected.path(at), actual.path(at));
            }
        } else if (expected.isArray() && actual.isArray()) {
            compareLists(path, expected, actual);
        } else if (!isSame(expected, actual)) {
            // A model may show the key of an alias, or nothing for a default key.
            if (account != null && expected.asString("").matches("(arn:.*:)?alias/.*")) {
                unknown.add(path);
            } else {
                found.add(new Difference(path, expected, actual));
            }
        }
        return this;
    }

    private void compareObjects(String path, JsonNode expected, JsonNode actual) {
        if (account == null) {
            Stream.concat(expected.propertyNames().stream(), actual.propertyNames().stream())
                    .distinct()
                    .forEach(name -> compare(path + '/' + name, expected.path(name), actual.path(name)));
            return;
        }
        expected.forEachEntry((name, value) -> {
            JsonNode member = Values.member(actual, name);
            if (member.isMissingNode()) {
                unknown.add(path + '/' + name);
            } else if (!value.isNull()) {
                compare(path + '/' + name, value, member);
            }
        });
    }

    private void compareLists(String path, JsonNode expected, JsonNode actual) {
        var left = new LinkedHashMap<Integer, JsonNode>();
        var byValue = new HashMap<JsonNode, Integer>();
        for (int at = 0; at < actual.size(); at++) {
            left.put(at, actual.path(at));
            byValue.put(actual.path(at), at);
        }
        var unmatched = new ArrayList<Integer>();
        for (int at = 0; at < expected.size(); at++) {
            JsonNode wanted = expected.path(at);
            Integer equal = byValue.remove(wanted);
            if (!wanted.isNull() && (equal == null || left.remove(equal) == null) && !takeMatch(path, wanted, left)) {
                unmatched.add(at);
            }
        }
        for (int at : unmatched) {
            var other = left.pollFirstEntry();
            compare(path + '/' + at, expected.path(at), other == null ? MissingNode.getInstance() : other.getValue());
        }
        left.forEach((at, added) -> found.add(new Difference(path + '/' + at, MissingNode.getInstance(), added)));
    }

    private boolean takeMatch(String path, JsonNode wanted, Map<Integer, JsonNode> left) {
        for (var candidate : left.entrySet()) {
            Differences tried = new Differences(account).compare(path, wanted, candidate.getValue());
            if (tried.found.isEmpty()) {
                unknown.addAll(tried.unknown);
                left.remove(candidate.getKey());
                return true;
            }
        }
        return false;
    }

    private boolean isSame(JsonNode expected, JsonNode actual) {
        if (isAbsent(expected) || isAbsent(actual)) {
            return asksForNothing(expected) && asksForNothing(actual);
        }
        if (expected.isContainer() || actual.isContainer()) {
            return false;
        }
        String wanted = expected.asString();
        String value = actual.asString();
        if (wanted.equals(value) || (value.matches("true|false") && wanted.equalsIgnoreCase(value))) {
            return true;
        }
        if (actual.isNumber()) {
            return expected.asDoubleOpt().stream().anyMatch(number -> number == actual.asDouble());
        }
        return account != null
                && value.startsWith("arn:")
                && ((value + ':').contains('/' + wanted + ':')
                        || value.equals(wanted.replaceFirst(":\\d{12}:", ':' + account + ':')));
    }

    static boolean isAbsent(JsonNode value) {
        return value.isNull() || value.isMissingNode();
    }

    /** A model omits what is empty, zero or switched off. */
    private boolean asksForNothing(JsonNode value) {
        if (account == null) {
            return isAbsent(value) || (value.isContainer() && value.isEmpty());
        }
        return value.isContainer()
                ? value.valueStream().allMatch(this::asksForNothing)
                : value.asString("").matches("(?i)|false|0|off|none");
    }
}
