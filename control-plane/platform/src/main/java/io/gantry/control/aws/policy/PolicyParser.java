package io.gantry.control.aws.policy;

import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.aws.policy.Statement.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates a policy's JSON. Anything unknown is rejected, because ignoring it could allow more. */
final class PolicyParser {
    private static final int MAX_LENGTH = 131_072;
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final String CURRENT_VERSION = "2012-10-17";
    private static final String FIRST_VERSION = "2008-10-17";
    private static final Pattern ACTION = Pattern.compile("\\*|[a-z0-9-]+:[a-z0-9*?_-]+");
    private static final Pattern ACCOUNT = Pattern.compile("\\d{12}");

    /** The id of a user, a role or a session, which replaces the ARN of a deleted one. */
    static final Pattern UNIQUE_ID = Pattern.compile("A(ID|RO)A[A-Z0-9]{17}(:.+)?");

    private static final Set<String> STATEMENT_FIELDS = Set.of(
            "Sid",
            "Effect",
            "Action",
            "NotAction",
            "Resource",
            "NotResource",
            "Principal",
            "NotPrincipal",
            "Condition");

    private final Kind kind;
    private final boolean variables;

    private PolicyParser(Kind kind, boolean variables) {
        this.kind = kind;
        this.variables = variables;
    }

    static List<Statement> parse(String json, Kind kind) {
        require(json.length() <= MAX_LENGTH, "The policy is longer than " + MAX_LENGTH + " characters.");
        JsonNode root;
        try {
            root = JSON.readTree(json.startsWith("\uFEFF") ? json.substring(1) : json);
        } catch (JacksonException malformed) {
            throw new MalformedPolicyException("The policy is not valid JSON: " + malformed.getOriginalMessage());
        }
        requireFields(root, "A policy", Set.of("Version", "Id", "Statement"));
        String version = root.has("Version") ? text(root.path("Version"), "Version") : FIRST_VERSION;
        require(
                version.equals(CURRENT_VERSION) || version.equals(FIRST_VERSION),
                "The policy's Version must be 2012-10-17 or 2008-10-17.");
        var parser = new PolicyParser(kind, version.equals(CURRENT_VERSION));
        var statements = new ArrayList<Statement>();
        for (JsonNode statement : oneOrMore(root.path("Statement"), "Statement")) {
            statements.add(parser.statement(statement, statements.size() + 1));
        }
        return List.copyOf(statements);
    }

    private Statement statement(JsonNode node, int position) {
        requireFields(node, "A statement", STATEMENT_FIELDS);
        String effect = node.has("Effect") ? text(node.path("Effect"), "Effect") : "";
        require(effect.equals("Allow") || effect.equals("Deny"), "A statement's Effect must be Allow or Deny.");
        Element<Template> actions = element(
                node,
                "Action",
                values -> texts(values, "Action").stream()
                        .map(PolicyParser::action)
                        .toList());
        Element<Template> resources = element(
                node,
                "Resource",
                values -> texts(values, "Resource").stream().map(this::resource).toList());
        Element<String> principals = element(node, "Principal", PolicyParser::principals);
        if (actions == null) {
            throw new MalformedPolicyException("Policy statement must contain actions.");
        }
        require(kind != Kind.IDENTITY || resources != null, "Policy statement must contain resources.");
        require(kind != Kind.IDENTITY || principals == null, "Policy document should not specify a principal.");
        require(kind == Kind.IDENTITY || principals != null, "Missing required field Principal");
        require(kind != Kind.TRUST || resources == null, "Has prohibited field Resource");
        String sid = node.has("Sid") ? text(node.path("Sid"), "Sid") : "";
        return new Statement(
                sid.isEmpty() ? String.valueOf(position) : sid,
                effect.equals("Allow"),
                actions,
                resources,
                principals,
                conditions(node.path("Condition")));
    }

    private static <T> @Nullable Element<T> element(
            JsonNode statement, String name, Function<JsonNode, List<T>> parse) {
        boolean negated = statement.has("Not" + name);
        require(!negated || !statement.has(name), "A statement cannot have both %s and Not%s.".formatted(name, name));
        JsonNode values = statement.get(negated ? "Not" + name : name);
        return values == null ? null : new Element<>(parse.apply(values), negated);
    }

    private static Template action(String text) {
        String action = text.toLowerCase(Locale.ROOT);
        require(
                ACTION.matcher(action).matches(),
                "Actions must be \"*\" or be prefaced by a service, as in ecs:RunTask: " + text);
        return Template.parse(action, false);
    }

    private Template resource(String text) {
        require(
                text.equals("*") || text.startsWith("arn:"),
                "Resource %s must be in ARN format or \"*\".".formatted(text));
        return Template.parse(text, variables);
    }

    private static List<String> principals(JsonNode node) {
        if (node.isString() && node.asString().equals("*")) {
            return List.of("*");
        }
        requireFields(node, "A Principal", Set.of("AWS", "Service", "Federated", "CanonicalUser"));
        var names = new ArrayList<String>();
        for (Map.Entry<String, JsonNode> type : node.properties()) {
            texts(type.getValue(), "Principal").forEach(name -> names.add(principal(type.getKey(), name)));
        }
        require(!names.isEmpty(), "A Principal cannot be empty.");
        return names;
    }

    private static String principal(String type, String name) {
        boolean aws = type.equals("AWS");
        if (aws && name.equals("*")) {
            return name;
        }
        String full = aws && ACCOUNT.matcher(name).matches() ? "arn:aws:iam::" + name + ":root" : name;
        require(
                !name.contains("*")
                        && (!aws
                                || full.startsWith("arn:")
                                || UNIQUE_ID.matcher(name).matches()),
                "Invalid principal in policy: \"%s\":\"%s\"".formatted(type, name));
        return type + ':' + full;
    }

    private List<Condition> conditions(JsonNode node) {
        require(node.isMissingNode() || node.isObject(), "A Condition must be a JSON object.");
        var conditions = new ArrayList<Condition>();
        for (Map.Entry<String, JsonNode> operator : node.properties()) {
            require(
                    operator.getValue().isObject(),
                    "The condition operator %s needs an object of keys.".formatted(operator.getKey()));
            for (Map.Entry<String, JsonNode> key : operator.getValue().properties()) {
                List<Template> values =
                        key.getValue().isArray() && key.getValue().isEmpty()
                                ? List.of()
                                : texts(key.getValue(), key.getKey()).stream()
                                        .map(value -> Template.parse(value, variables))
                                        .toList();
                conditions.add(new Condition(operator.getKey(), key.getKey(), values));
            }
        }
        return conditions;
    }

    private static List<String> texts(JsonNode node, String field) {
        return oneOrMore(node, field).stream().map(value -> text(value, field)).toList();
    }

    private static List<JsonNode> oneOrMore(JsonNode node, String field) {
        require(!node.isMissingNode() && !(node.isArray() && node.isEmpty()), field + " needs at least one value.");
        return node.isArray() ? List.copyOf(node.values()) : List.of(node);
    }

    private static String text(JsonNode node, String field) {
        require(node.isValueNode() && !node.isNull(), "The values of %s must be strings.".formatted(field));
        return node.asString();
    }

    private static void requireFields(JsonNode node, String what, Set<String> known) {
        require(node.isObject(), what + " must be a JSON object.");
        node.propertyNames()
                .forEach(name -> require(known.contains(name), "%s has the unknown field %s.".formatted(what, name)));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new MalformedPolicyException(message);
        }
    }
}
