package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables, commands, replies and deadlines of all services. A process has one schema, which the {@link Source} on
 * its class path declares.
 */
public final class Schema {
    /** Declares the state of all services; {@link ServiceLoader} finds the first on the class path. */
    public interface Source {
        void declare(Builder schema);
    }

    private record Handler(FeatureLevel level, BiFunction<Tx, Command, Reply> apply) {}

    private record DeadlineHandler(Deadline.Kind kind, BiConsumer<Tx, String> run) {}

    private static final class Installed {
        static final Schema SCHEMA = load();

        private static Schema load() {
            var builder = new Builder();
            KernelState.declare(builder);
            ServiceLoader.load(Source.class, Schema.class.getClassLoader())
                    .findFirst()
                    .orElseThrow()
                    .declare(builder);
            return builder.schema;
        }
    }

    private final List<Table<?, ?>> tables = new ArrayList<>();
    private final List<Table<?, ?>> sharedTables = new ArrayList<>();
    private final Map<String, Table<?, ?>> tablesByName = new HashMap<>();
    private final List<Quotas.Quota> quotas = new ArrayList<>();
    private final Set<Table<?, ?>> tablesWithQuota = new HashSet<>();
    private final Kinds<Command> commands = new Kinds<>();
    private final Kinds<Reply> replies = new Kinds<>();
    private final Kinds<Object> models = new Kinds<>();
    private final Map<String, Object> modelOwners = new HashMap<>();
    private final Map<Class<?>, Handler> handlers = new HashMap<>();
    private final Map<String, DeadlineHandler> deadlines = new LinkedHashMap<>();
    private final List<Consumer<Tx>> restoreHandlers = new ArrayList<>();
    private final List<Function<State, List<Command>>> recoveryPlans = new ArrayList<>();
    private final List<Consumer<Tx>> commitHandlers = new ArrayList<>();
    private final Map<Class<?>, BiFunction<Tx, Command.Idempotent, Reply>> deduplicators = new LinkedHashMap<>();

    private final List<BiPredicate<View, Token>> callRetainers = new ArrayList<>();
    private final List<PolicyStore> policyStores = new ArrayList<>();

    private Schema() {}

    /** The schema of this process. Static initializers of table declarations must not call it. */
    public static Schema installed() {
        return Installed.SCHEMA;
    }

    /** All tables and indexes. Callers must not modify the list. */
    public List<Table<?, ?>> tables() {
        return tables;
    }

    List<Table<?, ?>> sharedTables() {
        return sharedTables;
    }

    /** The table of a name; null if this release does not know it. */
    public @Nullable Table<?, ?> table(String name) {
        return tablesByName.get(name);
    }

    /** The tables that have a quota. Callers must not modify the list. */
    public List<Quotas.Quota> quotas() {
        return quotas;
    }

    boolean hasQuota(Table<?, ?> table) {
        return tablesWithQuota.contains(table);
    }

    public Kinds<Command> commands() {
        return commands;
    }

    public Kinds<Reply> replies() {
        return replies;
    }

    /** The classes that a record component with a type variable may hold. */
    public Kinds<Object> models() {
        return models;
    }

    /** The declaration that registered a model. */
    public Object ownerOf(String model) {
        return Check.present(modelOwners.get(model), model);
    }

    /** The deadline kind of a name; null if this release does not know it. */
    public Deadline.@Nullable Kind deadlineKind(String name) {
        DeadlineHandler handler = deadlines.get(name);
        return handler == null ? null : handler.kind();
    }

    /** The feature level from which a command, with those in it, may enter the log. */
    public int levelOf(Command command) {
        int level = handler(command).level().number();
        for (Command nested : command.nested()) {
            level = Math.max(level, levelOf(nested));
        }
        return level;
    }

    Reply apply(Tx tx, Command command) {
        return handler(command).apply().apply(tx, command);
    }

    private Handler handler(Command command) {
        return Check.present(handlers.get(command.getClass()), command.getClass());
    }

    void run(Tx tx, Deadline deadline) {
        Check.present(deadlines.get(deadline.kind().name()), deadline).run().accept(tx, deadline.subject());
    }

    /** Whether the result of a call must outlast its usual retention. */
    public boolean retainsCall(View view, Token call) {
        return callRetainers.stream().anyMatch(retainer -> retainer.test(view, call));
    }

    /** Callers must not modify the list. */
    public List<PolicyStore> policyStores() {
        return policyStores;
    }

    List<Consumer<Tx>> commitHandlers() {
        return commitHandlers;
    }

    List<Consumer<Tx>> restoreHandlers() {
        return restoreHandlers;
    }

    @Nullable BiFunction<Tx, Command.Idempotent, Reply> deduplicatorOf(Command command) {
        for (var entry : deduplicators.entrySet()) {
            if (entry.getKey().isInstance(command)) {
                return entry.getValue();
            }
        }
        return null;
    }

    List<Command> afterRecovery(State region) {
        return recoveryPlans.stream().flatMap(plan -> commandsOf(plan, region)).toList();
    }

    private Stream<Command> commandsOf(Function<State, List<Command>> plan, State region) {
        return plan.apply(region).stream()
                .filter(command -> levelOf(command) <= Math.max(region.level(), FeatureLevel.V4.number()));
    }

    /** Receives the declarations of the services. */
    public static final class Builder {
        private final Schema schema = new Schema();

        private Builder() {}

        /** Adds tables together with their indexes. */
        public Builder tables(Table<?, ?>... added) {
            for (Table<?, ?> table : added) {
                Check.that(schema.tablesByName.put(table.name(), table) == null, table);
                schema.tables.add(table);
                if (table.scope() == Table.Scope.INSTALLATION) {
                    schema.sharedTables.add(table);
                }
                table.indexes().forEach(index -> tables(index.table()));
            }
            return this;
        }

        /**
         * Adds a command.
         *
         * @param name stored in the log; new commands start with their service, as in {@code ec2.}
         * @param level the feature level from which it may enter the log
         */
        public <C extends Command> Builder command(
                String name, FeatureLevel level, Class<C> type, BiFunction<Tx, ? super C, Reply> apply) {
            schema.commands.add(name, type);
            schema.handlers.put(type, new Handler(level, (tx, command) -> apply.apply(tx, type.cast(command))));
            return this;
        }

        /** Limits a table's rows in each account and region; the operator can set another maximum. */
        public Builder quota(Table<?, ?> table, int defaultMax, String errorCode) {
            return quota(table, defaultMax, errorCode, null);
        }

        /** The same, without counting the rows in an index. */
        public Builder quota(Table<?, ?> table, int defaultMax, String errorCode, @Nullable Table<?, ?> exempt) {
            schema.tablesWithQuota.add(table);
            schema.quotas.add(new Quotas.Quota(table, defaultMax, errorCode, exempt));
            return this;
        }

        /** Adds a reply under its stored name. */
        public Builder reply(String name, Class<? extends Reply> type) {
            schema.replies.add(name, type);
            return this;
        }

        /** Adds a class that generic rows may hold, and the declaration that describes it. */
        public Builder model(String name, Class<?> type, Object owner) {
            schema.models.add(name, type);
            schema.modelOwners.put(name, owner);
            return this;
        }

        /** Adds a deadline kind; the handler receives the subject. */
        public Builder deadline(Deadline.Kind kind, BiConsumer<Tx, String> handler) {
            var added = new DeadlineHandler(kind, handler);
            Check.that(schema.deadlines.put(kind.name(), added) == null, kind);
            return this;
        }

        /**
         * Applies commands in each account and region after a restore, or a recovery from one node. They are planned
         * from the state that survived. One from level 5 on is left out if that state has a lower level.
         */
        public Builder onLostHistory(Function<State, List<Command>> commands) {
            schema.recoveryPlans.add(commands);
            return onRestore(tx -> schema.commandsOf(commands, tx.before()).forEach(tx::apply));
        }

        /** Runs a handler in each account and region before the first command after a restore. */
        public Builder onRestore(Consumer<Tx> handler) {
            schema.restoreHandlers.add(handler);
            return this;
        }

        /** Runs a handler last in every transaction, to keep regions consistent with each other. */
        public Builder onCommit(Consumer<Tx> handler) {
            schema.commitHandlers.add(handler);
            return this;
        }

        /** Adds policies that can name users and roles. */
        public Builder policies(PolicyStore store) {
            schema.policyStores.add(store);
            return this;
        }

        /** Keeps the results of calls that a controller may still repeat, however much later. */
        public Builder retainCalls(BiPredicate<View, Token> retainer) {
            schema.callRetainers.add(retainer);
            return this;
        }

        /** Lets a service deduplicate the retries of its commands in a stored form of its own. */
        public Builder deduplicate(Class<? extends Command> family, BiFunction<Tx, Command.Idempotent, Reply> apply) {
            schema.deduplicators.put(family, apply);
            return this;
        }
    }
}
