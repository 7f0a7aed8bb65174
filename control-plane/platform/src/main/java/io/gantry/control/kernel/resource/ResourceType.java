package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares a type of plain resource, with the errors that its service uses. The methods that take a {@link Tx} let a
 * command of any service change resources atomically.
 *
 * @param <M> the model; each type needs a class of its own
 */
public final class ResourceType<M> {
    /** The code of a rejection because the resource changed after it was read. */
    public static final String VERSION_CONFLICT = "VersionConflict";

    private static final int MAX_TAGS = 50;

    /** An entry of the index of unique names. */
    private record Name(String name, String id) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            int order = name.compareTo(other.name);
            return order != 0 ? order : id.compareTo(other.id);
        }
    }

    private final Class<M> model;
    private final Table<String, Resource<M>> table;
    private final Table<Name, Present> names;
    private final @Nullable Table<String, Present> outsideQuota;
    private final Builder<M> rules;

    @SuppressWarnings("unchecked") // Class literals have no type arguments.
    private ResourceType(Builder<M> rules) {
        this.rules = rules;
        this.model = rules.model;
        this.table = Table.of(rules.name, (Class<Resource<M>>) (Class<?>) Resource.class, Resource::id, rules.scope);
        this.names = table.index(rules.name + ".names", this::nameOf);
        Predicate<Resource<M>> exempt = rules.outsideQuota;
        this.outsideQuota = exempt == null
                ? null
                : table.index(rules.name + ".outsideQuota", row -> exempt.test(row) ? row.id() : null);
    }

    /**
     * Starts a declaration.
     *
     * @param name stored in the log and in snapshots, such as {@code ec2.vpcs}
     * @param notFound the error for an id that does not exist
     */
    public static <M> Builder<M> of(String name, Class<M> model, Function<String, Rejected> notFound) {
        return new Builder<>(name, model, notFound);
    }

    /** Starts a declaration with the most common errors, in which {@code noun} precedes the id. */
    public static <M> Builder<M> of(String name, Class<M> model, String noun, String duplicateCode) {
        return of(name, model, id -> new Rejected("ResourceNotFoundException", noun + " " + id + " does not exist."))
                .duplicate(id -> new Rejected(duplicateCode, noun + " " + id + " already exists."));
    }

    /** Collects the rules of a type. */
    public static final class Builder<M> {
        private final String name;
        private final Class<M> model;
        private final Function<String, Rejected> notFound;
        private Function<M, @Nullable String> uniqueName = _ -> null;
        private Function<String, Rejected> duplicate =
                id -> new Rejected("ResourceAlreadyExistsException", id + " already exists.");
        private Function<String, Rejected> inUse = id -> new Rejected("ResourceInUseException", id + " is in use.");
        private Table.Scope scope = Table.Scope.REGION;
        private int quota = 10_000;
        private @Nullable Predicate<Resource<M>> outsideQuota;
        private String quotaCode = "LimitExceededException";
        private String tooManyTagsCode = "TooManyTagsException";

        private Builder(String name, Class<M> model, Function<String, Rejected> notFound) {
            this.name = name;
            this.model = model;
            this.notFound = notFound;
        }

        /** Sets the error for an id or unique name that is taken. */
        public Builder<M> duplicate(Function<String, Rejected> error) {
            duplicate = error;
            return this;
        }

        /** Requires a name, other than the id, to be unique; a null name is exempt. */
        public Builder<M> uniqueName(Function<M, @Nullable String> nameOf) {
            uniqueName = nameOf;
            return this;
        }

        /** Sets the error for deleting an id that others refer to. */
        public Builder<M> inUse(Function<String, Rejected> error) {
            inUse = error;
            return this;
        }

        /** Limits the resources of one account and region; the default is 10,000. */
        public Builder<M> quota(int max, String errorCode) {
            quota = max;
            quotaCode = errorCode;
            return this;
        }

        /** Sets which states share the rows; by default each account and region has its own. */
        public Builder<M> scope(Table.Scope shared) {
            scope = shared;
            return this;
        }

        /** Names the resources that the quota neither counts nor rejects. */
        public Builder<M> outsideQuota(Predicate<Resource<M>> exempt) {
            outsideQuota = exempt;
            return this;
        }

        /** Sets the error code for more than 50 tags. */
        public Builder<M> tooManyTags(String errorCode) {
            tooManyTagsCode = errorCode;
            return this;
        }

        public ResourceType<M> build() {
            return new ResourceType<>(this);
        }
    }

    /** Adds the type to the schema. */
    public void declare(Schema.Builder schema) {
        schema.tables(table)
                .quota(table, rules.quota, rules.quotaCode, outsideQuota)
                .model(name(), model, this);
    }

    /**
     * Declares where a model holds a policy that names principals.
     *
     * @param read gives null if there is no policy
     */
    public void declarePolicy(
            Schema.Builder schema, Function<M, @Nullable String> read, BiFunction<M, String, M> write) {
        declarePolicies(schema, (model, edit) -> {
            String text = read.apply(model);
            String edited = text == null ? null : edit.apply(text);
            return edited == null || edited.equals(text) ? model : write.apply(model, edited);
        });
    }

    /** The same for several policies; {@code editAll} applies an edit to each. */
    public void declarePolicies(Schema.Builder schema, BiFunction<M, UnaryOperator<String>, M> editAll) {
        schema.policies(new ModelPolicies<>(this, editAll));
    }

    static ResourceType<?> named(String name) {
        return (ResourceType<?>) Schema.installed().ownerOf(name);
    }

    public static ResourceType<?> ofRow(Resource<?> row) {
        return named(Schema.installed().models().nameOf(row.model().getClass()));
    }

    /** The rejection of a write because the resource changed after it was read. */
    public static Rejected conflict(String id) {
        return new Rejected(VERSION_CONFLICT, id + " was changed concurrently.");
    }

    static ResourceType<?> ofReference(String reference) {
        return named(reference.substring(0, reference.indexOf('/')));
    }

    /** The id in a {@link #reference}. */
    public static String idOf(String reference) {
        return reference.substring(reference.indexOf('/') + 1);
    }

    public String name() {
        return table.name();
    }

    /** The rows by id. */
    public Table<String, Resource<M>> table() {
        return table;
    }

    /** How other rows refer to a resource of this type. */
    public String reference(String id) {
        return name() + '/' + id;
    }

    public Rejected notFound(String id) {
        return rules.notFound.apply(id);
    }

    public @Nullable Resource<M> find(View view, String id) {
        return view.get(table, id);
    }

    /** Finds a resource by its {@linkplain Builder#uniqueName unique name}. */
    public @Nullable Resource<M> findByName(View view, String name) {
        var entries = view.get(names).from(new Name(name, ""));
        Name first = entries.hasNext() ? entries.next().getKey() : null;
        return first == null || !first.name().equals(name) ? null : find(view, first.id());
    }

    /** The resources whose ids start with a prefix, in the order of their ids. */
    public Stream<Resource<M>> list(View view, String prefix) {
        return view.get(table)
                .streamFrom(prefix)
                .takeWhile(entry -> entry.getKey().startsWith(prefix))
                .map(Map.Entry::getValue);
    }

    /** The command that deletes a resource. */
    public Command deletion(String id) {
        return new ResourceCommands.DeleteResource(name(), id);
    }

    @SuppressWarnings("unchecked") // The type was found by the class of the model.
    public Reply putUntyped(Tx tx, Resource<?> resource) {
        return put(tx, (Resource<M>) resource);
    }

    /** Creates a resource of version 0, or replaces the stored one of the same version. */
    public Reply put(Tx tx, Resource<M> resource) {
        Resource<M> old = find(tx, resource.id());
        Rejected rejection = old == null ? validateCreate(resource) : validateUpdate(old, resource);
        rejection = rejection == null ? validateContent(tx, resource) : rejection;
        if (rejection != null) {
            return rejection;
        }
        Resource<M> row = resource.stored(tx.sequence(), old == null ? tx.nowMillis() : old.createdAtMillis());
        tx.put(table, row);
        String self = reference(row.id());
        Reference.update(tx, self, old == null ? List.of() : old.references(), row.references());
        if (row.expiresAtMillis() != 0) {
            tx.schedule(row.expiresAtMillis(), ResourceCommands.Expiry.EXPIRE_RESOURCE, self);
        }
        return new ResourceCommands.Stored(row);
    }

    private @Nullable Rejected validateCreate(Resource<M> resource) {
        return resource.version() == 0 ? null : notFound(resource.id());
    }

    private @Nullable Rejected validateUpdate(Resource<M> old, Resource<M> resource) {
        if (resource.version() == 0) {
            return rules.duplicate.apply(resource.id());
        }
        return resource.version() == old.version() ? null : conflict(resource.id());
    }

    private @Nullable Rejected validateContent(View view, Resource<M> resource) {
        String name = rules.uniqueName.apply(resource.model());
        Resource<M> holder = name == null ? null : findByName(view, name);
        if (name != null && holder != null && !holder.id().equals(resource.id())) {
            return rules.duplicate.apply(name);
        }
        if (resource.tags().size() > MAX_TAGS) {
            return new Rejected(rules.tooManyTagsCode, "A resource can have at most %d tags.".formatted(MAX_TAGS));
        }
        for (String reference : resource.references()) {
            ResourceType<?> type = ofReference(reference);
            if (type.find(view, idOf(reference)) == null) {
                return type.notFound(idOf(reference));
            }
        }
        return null;
    }

    /** Deletes a resource that no other row refers to. */
    public Reply delete(Tx tx, String id) {
        Resource<M> old = find(tx, id);
        if (old == null) {
            return notFound(id);
        }
        String self = reference(id);
        if (Reference.sourcesOf(tx, self).anyMatch(source -> !source.equals(self))) {
            return rules.inUse.apply(id);
        }
        tx.remove(table, id);
        Reference.update(tx, self, old.references(), List.of());
        return new ResourceCommands.Stored(old);
    }

    private @Nullable Name nameOf(Resource<M> row) {
        String name = rules.uniqueName.apply(row.model());
        return name == null ? null : new Name(name, row.id());
    }
}
