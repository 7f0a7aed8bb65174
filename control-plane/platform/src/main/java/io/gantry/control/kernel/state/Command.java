package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the replicated log. Each service declares its commands in the {@link Schema}; those here belong to the
 * kernel. Names and members are stored for ever: add members, never change them.
 */
public interface Command {
    /** The commands that this one contains. */
    default List<Command> nested() {
        return List.of();
    }

    /** Founds the installation; only the first one counts. */
    record FoundRealm(InstallationIdentity realm, @Nullable Boolean awsEndpoints) implements Command {
        public FoundRealm(InstallationIdentity realm) {
            this(realm, null);
        }
    }

    /** Runs the deadlines that are due. */
    record Tick() implements Command {}

    /** Sets the log's time back to that of its entry; see {@link Rewind}. It has no effect inside another command. */
    record RewindTime() implements Command {}

    /** Raises the feature level; never lowers it. */
    record RaiseLevel(int level) implements Command {}

    /** Replaces the installation's policy. */
    record SetPolicy(Policy policy) implements Command {}

    /**
     * Applies a command once, however often its client retries, and repeats the first reply. A rejected command is
     * validated again.
     *
     * @param call identifies the caller, the operation, the client's id and the parameters
     */
    record Idempotent(Token call, Command command) implements Command {
        public Idempotent {
            Check.that(!(command instanceof Idempotent), call);
        }

        @Override
        public List<Command> nested() {
            return List.of(command);
        }
    }

    /**
     * Applies a command to an account and region.
     *
     * @param namespace may be the home account and region
     */
    record Within(AccountRegion namespace, Command command) implements Command {
        public Within {
            Check.that(!(command instanceof Within), namespace);
        }

        @Override
        public List<Command> nested() {
            return List.of(command);
        }
    }

    /** Applies all commands or none. The reply is the first rejection, else the last reply. */
    record Atomic(List<Step> steps) implements Command {
        /** One command of the sequence. */
        public record Step(Command command) {}

        public Atomic {
            steps = List.copyOf(steps);
        }

        public static Atomic of(List<? extends Command> commands) {
            return new Atomic(commands.stream().map(Step::new).toList());
        }

        @Override
        public List<Command> nested() {
            return steps.stream().map(Step::command).toList();
        }
    }

    /** Adds an access key to an account. */
    record CreateAccountKey(InstallationIdentity.AccessKey key, String account) implements Command {}

    /** Deletes an access key other than the root key. */
    record DeleteAccountKey(String id) implements Command {}
}
