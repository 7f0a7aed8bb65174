package io.gantry.control.services.cloudformation.resource;

import io.gantry.control.aws.core.Waivers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.node.ObjectNode;

/**
 * Declares a resource type. A resource is created by {@code create}, {@code configure} and {@code stable}; updated by
 * the last two; and deleted by {@code delete} and {@code deleted}. The id and attributes are stored after each step. A
 * step that throws a {@link ResourceException} or an error of the client fails the resource; after any other error it
 * runs again.
 */
public final class ResourceHandler {
    private static final int SUFFIX_LENGTH = 12;

    private record Name(String property, int maxLength, UnaryOperator<String> rewrite) {}

    private final Builder rules;

    private ResourceHandler(Builder rules) {
        this.rules = rules;
    }

    /**
     * Starts the declaration of a type such as {@code AWS::Logs::LogGroup}. AWS's schema supplies the attributes, and
     * the properties that are required or force a replacement. Those of its properties that the declaration does not
     * accept are rejected.
     */
    public static Builder of(String type) {
        return new Builder(type);
    }

    /** Collects the rules of a type. Properties have CloudFormation's names. */
    public static final class Builder {
        private final String type;
        private final ResourceSchema schema;
        private final List<Supplier<? extends SdkPojo>> models = new ArrayList<>();
        private final Set<String> own = new TreeSet<>();
        private final Set<String> withoutEffect = new TreeSet<>();
        private final Set<String> unsupported = new TreeSet<>();
        private final Map<String, Predicate<Properties>> unsupportedIf = new HashMap<>();
        private final Set<String> required = new TreeSet<>();
        private List<String> optional = List.of();
        private List<String> attributes;
        private final Set<String> goneCodes = new TreeSet<>();
        private Predicate<String> replaces;
        private final Map<String, BiPredicate<Properties, Properties>> conditions = new HashMap<>();
        private UnaryOperator<Properties> normalize = UnaryOperator.identity();
        private @Nullable Name name;
        private @Nullable String tags;
        private Function<ResourceContext, String> create = ResourceContext::token;
        private Consumer<ResourceContext> configure = _ -> {};
        private Predicate<ResourceContext> stable = _ -> true;
        private Consumer<ResourceContext> delete = _ -> {};
        private Predicate<ResourceContext> deleted = _ -> true;

        private Builder(String type) {
            this.type = type;
            this.schema = ResourceSchema.of(type);
            this.attributes = schema.attributes();
            this.replaces = schema.replacing()::contains;
        }

        /** Accepts the members of a request as properties, and validates their types. */
        public Builder model(Supplier<? extends SdkPojo> builder) {
            models.add(builder);
            return this;
        }

        /** Accepts properties that the steps read themselves; an asterisk accepts any. */
        public Builder properties(String... names) {
            own.addAll(List.of(names));
            return this;
        }

        /** Accepts properties that have no meaning here. The steps do not see them. */
        public Builder withoutEffect(String... names) {
            withoutEffect.addAll(List.of(names));
            return this;
        }

        /** Leaves required properties of the schema to the steps. */
        public Builder optional(String... names) {
            optional = List.of(names);
            return this;
        }

        /** Accepts all properties of the schema, and leaves rejections to the steps. */
        public Builder allProperties() {
            own.addAll(schema.properties());
            return this;
        }

        /** Rejects members of a model whose promise Gantry would break. */
        public Builder unsupported(String... names) {
            unsupported.addAll(List.of(names));
            return this;
        }

        /** Rejects an accepted property if a test of all properties holds. A value that is not known yet is absent. */
        public Builder unsupportedIf(String name, Predicate<Properties> test) {
            unsupportedIf.put(name, test);
            return this;
        }

        /** Requires properties that are optional in the schema, generated or without effect. */
        public Builder required(String... names) {
            required.addAll(List.of(names));
            return this;
        }

        /** The property that names the resource. It is generated if absent; a change replaces. */
        public Builder name(String property, int maxLength) {
            return name(property, maxLength, UnaryOperator.identity());
        }

        /** The same where generated names have another form than STACK-LOGICALID-SUFFIX. */
        public Builder name(String property, int maxLength, UnaryOperator<String> rewrite) {
            name = new Name(property, maxLength, rewrite);
            return properties(property);
        }

        public Builder lowerCaseName(String property, int maxLength) {
            return name(property, maxLength, text -> text.toLowerCase(Locale.ROOT));
        }

        /** The property that holds the tags. The steps see it as a map, with the stack's tags. */
        public Builder tags(String property) {
            tags = property;
            return properties(property);
        }

        /** Rewrites the properties that the steps see, where they differ from the models. */
        public Builder normalize(UnaryOperator<Properties> rewrite) {
            normalize = rewrite;
            return this;
        }

        /** Further properties whose change replaces the resource. */
        public Builder replacedBy(String... names) {
            replaces = replaces.or(List.of(names)::contains);
            return this;
        }

        /** A property whose change is left to {@link #configure}, although the schema replaces. */
        public Builder notReplacedBy(String property) {
            return replacedIf(property, (_, _) -> false);
        }

        /** A change of this property replaces the resource if a test of the old and the new properties holds. */
        public Builder replacedIf(String property, BiPredicate<Properties, Properties> test) {
            conditions.put(property, test);
            return this;
        }

        /** A change of any other property replaces the resource. */
        public Builder replacedByAllBut(String... names) {
            replaces = Predicate.not(List.of(names)::contains);
            return this;
        }

        /** Replaces the names for Fn::GetAtt; one that ends in an asterisk is a prefix. */
        public Builder attributes(String... names) {
            attributes = List.of(names);
            return this;
        }

        /** Makes the one call that creates the resource, and returns its physical id. */
        public Builder create(Function<ResourceContext, String> step) {
            create = step;
            return this;
        }

        /** Applies what the creating call did not, or what an update changed. Idempotent. */
        public Builder configure(Consumer<ResourceContext> step) {
            configure = step;
            return this;
        }

        /** Polled until the resource is ready. */
        public Builder stable(Predicate<ResourceContext> step) {
            stable = step;
            return this;
        }

        /**
         * Deletes the resource, also a partly configured one.
         *
         * @param gone the error codes that mean, here and in {@link #deleted}, that it is gone
         */
        public Builder delete(Consumer<ResourceContext> step, String... gone) {
            delete = step;
            goneCodes.addAll(List.of(gone));
            return this;
        }

        /** Polled until the resource is gone. */
        public Builder deleted(Predicate<ResourceContext> step) {
            deleted = step;
            return this;
        }

        public ResourceHandler build() {
            schema.required().stream()
                    .filter(each -> !withoutEffect.contains(each) && !optional.contains(each))
                    .filter(each -> name == null || !each.equals(name.property()))
                    .forEach(required::add);
            return new ResourceHandler(this);
        }
    }

    public String type() {
        return rules.type;
    }

    public boolean hasTags() {
        return rules.tags != null;
    }

    public boolean hasAttribute(String name) {
        return rules.attributes.stream()
                .anyMatch(each ->
                        each.endsWith("*") ? name.startsWith(each.substring(0, each.length() - 1)) : each.equals(name));
    }

    /** Whether a property is accepted and ignored. */
    public boolean isWithoutEffect(String property) {
        return rules.withoutEffect.contains(property);
    }

    /** Whether a change of a property replaces the resource, given all its old and new ones. */
    public boolean isReplacedBy(String property, ObjectNode before, ObjectNode after) {
        var condition = rules.conditions.get(property);
        if (condition != null) {
            return condition.test(Properties.of(before), Properties.of(after));
        }
        return !isWithoutEffect(property) && (rules.replaces.test(property) || property.equals(nameProperty()));
    }

    /** Null if the type has no name that users choose. */
    public @Nullable String nameProperty() {
        return rules.name == null ? null : rules.name.property();
    }

    /**
     * The problems of properties, without a call.
     *
     * @param properties with a null for each value that is not known yet
     */
    public List<String> validate(ObjectNode properties) {
        var problems = new ArrayList<String>();
        rules.required.stream()
                .filter(name -> !properties.has(name))
                .forEach(name -> problems.add("The property %s is required.".formatted(name)));
        for (String name : properties.propertyNames()) {
            if (rejects(name, properties)) {
                problems.add("The property %s is not supported by Gantry.".formatted(name)
                        + (isWaivable(name) ? " (" + Waivers.advice(rules.type + '.' + name) + ")" : ""));
            } else if (!isKnown(name)) {
                problems.add("The property %s is not known.".formatted(name));
            }
        }
        try {
            Properties mapped =
                    normalized(Properties.of(properties), Map.of()).without(rules.own.toArray(String[]::new));
            rules.models.forEach(model -> mapped.into(model.get()));
        } catch (ResourceException wrongType) {
            problems.add(String.valueOf(wrongType.getMessage()));
        }
        return problems;
    }

    /** Whether a property can be rejected, and the operator can waive that. */
    public boolean isWaivable(String property) {
        return (isRejected(property) || rules.unsupportedIf.containsKey(property))
                && !Waivers.isProtected(property)
                && !Waivers.isProtected(rules.type.substring(rules.type.lastIndexOf(':') + 1));
    }

    /** The properties that are rejected unless the operator waives them. */
    public List<String> needWaivers(ObjectNode properties) {
        return properties.propertyNames().stream()
                .filter(name -> isWaivable(name) && rejects(name, properties))
                .toList();
    }

    private boolean rejects(String name, ObjectNode properties) {
        var test = rules.unsupportedIf.get(name);
        try {
            return isRejected(name) || (test != null && test.test(Properties.of(properties)));
        } catch (ResourceException wrongType) {
            // A dynamic reference is still text here.
            return false;
        }
    }

    private boolean isRejected(String name) {
        return rules.unsupported.contains(name)
                || (!isKnown(name) && rules.schema.properties().contains(name));
    }

    private boolean isKnown(String name) {
        return rules.own.contains(name)
                || isWithoutEffect(name)
                || rules.own.contains("*")
                || rules.models.stream().anyMatch(model -> ModelMapper.member(model.get(), name) != null);
    }

    /**
     * The properties as the steps see them.
     *
     * @param instance the token of the change that created the physical resource; it decides a generated name
     */
    public Properties prepare(
            ObjectNode evaluated, ResourceContext.Stack stack, Map<String, String> stackTags, String instance) {
        Properties properties = Properties.of(evaluated);
        Name name = rules.name;
        if (name != null && !properties.has(name.property())) {
            properties = properties.with(name.property(), generatedName(name, stack, instance));
        }
        return normalized(properties, stackTags);
    }

    private Properties normalized(Properties given, Map<String, String> stackTags) {
        Properties properties = given.without(rules.withoutEffect.toArray(String[]::new));
        if (rules.tags != null) {
            var tags = new TreeMap<>(stackTags);
            tags.putAll(properties.map(rules.tags));
            properties = tags.isEmpty() ? properties.without(rules.tags) : properties.with(rules.tags, tags);
        }
        return rules.normalize.apply(properties);
    }

    static String generatedName(int maxLength, ResourceContext.Stack stack, String instance) {
        return generatedName(new Name("", maxLength, UnaryOperator.identity()), stack, instance);
    }

    /** STACK-LOGICALID-SUFFIX, with the first two parts shortened to fit. */
    private static String generatedName(Name name, ResourceContext.Stack stack, String instance) {
        int room = name.maxLength() - SUFFIX_LENGTH - 2;
        int stackLength = Math.min(
                stack.name().length(),
                Math.max(room / 2, room - stack.logicalId().length()));
        String logical =
                stack.logicalId().substring(0, Math.min(stack.logicalId().length(), room - stackLength));
        String suffix = UUID.nameUUIDFromBytes(instance.getBytes(StandardCharsets.UTF_8))
                .toString();
        String text = (stack.name().substring(0, stackLength)
                        + '-'
                        + logical
                        + '-'
                        + suffix.substring(suffix.length() - SUFFIX_LENGTH))
                .replaceAll("-+", "-");
        return name.rewrite().apply(text);
    }

    public void create(ResourceContext context) {
        context.setId(rules.create.apply(context));
    }

    public void configure(ResourceContext context) {
        rules.configure.accept(context);
    }

    public boolean isStable(ResourceContext context) {
        return rules.stable.test(context);
    }

    public void delete(ResourceContext context) {
        var _ = unlessGone(() -> {
            rules.delete.accept(context);
            return true;
        });
    }

    public boolean isDeleted(ResourceContext context) {
        return unlessGone(() -> rules.deleted.test(context));
    }

    private boolean unlessGone(BooleanSupplier step) {
        try {
            return step.getAsBoolean();
        } catch (AwsServiceException error) {
            if (rules.goneCodes.contains(error.awsErrorDetails().errorCode())) {
                return true;
            }
            throw error;
        }
    }
}
