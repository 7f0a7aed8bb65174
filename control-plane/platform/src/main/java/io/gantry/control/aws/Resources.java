package io.gantry.control.aws;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Reads and writes the plain resources of one type for a request. Each write is the request's one command; use
 * {@link RequestContext#part} for further ones.
 */
public final class Resources<M> {
    private static final int MAX_ATTEMPTS = 50;

    private final RequestContext context;
    private final ResourceType<M> type;

    Resources(RequestContext context, ResourceType<M> type) {
        this.context = context;
        this.type = type;
    }

    public @Nullable Resource<M> find(String id) {
        return type.find(context.state(), id);
    }

    /** Throws the type's error if there is no such resource. */
    public Resource<M> get(String id) {
        Resource<M> found = find(id);
        if (found == null) {
            throw AwsErrors.of(type.notFound(id));
        }
        return found;
    }

    /** The resources whose ids start with a prefix, in the order of their ids. */
    public Stream<Resource<M>> list(String prefix) {
        return type.list(context.state(), prefix);
    }

    /** Stores a new resource. A retried request gets the resource of its first attempt. */
    public Resource<M> create(Resource<M> resource) {
        return stored(context.log().commit(new ResourceCommands.PutResource(resource)));
    }

    /** Changes a resource; {@code change} runs again if another request changed it first. */
    public Resource<M> update(String id, UnaryOperator<Resource<M>> change) {
        Resource<M> updated = tryUpdate(id, (_, row) -> new ResourceCommands.PutResource(change.apply(row)));
        return updated != null ? updated : put(() -> change.apply(get(id)));
    }

    /**
     * Commits a change of the row that this node has, without a read barrier. Apply validates the row's version, so a
     * success proves that it was current. Any other read through the context still waits for a barrier.
     *
     * @return null if the change must be derived again after a barrier
     */
    @Nullable Resource<M> tryUpdate(String id, BiFunction<State, Resource<M>, Command> derive) {
        State state = context.log().state();
        Resource<M> row = type.find(state, id);
        if (row == null || context.isCaughtUp()) {
            return null;
        }
        Reply reply;
        try {
            Command command = derive.apply(state, row);
            if (!row.equals(type.find(context.log().state(), id))) {
                return null;
            }
            reply = context.log().commit(command);
        } catch (AwsServiceException perhapsStale) {
            if (NodeCalls.isRetryable(perhapsStale)) {
                throw perhapsStale;
            }
            return null;
        } catch (WireException perhapsStale) {
            return null;
        }
        context.markCaughtUp();
        return reply instanceof Reply.Rejected ? null : stored(reply);
    }

    /**
     * Creates or changes a resource.
     *
     * @param next reads the current resource and derives the new one; runs again after a conflict
     */
    public Resource<M> put(Supplier<Resource<M>> next) {
        return putWith(_ -> next.get());
    }

    /** The same, atomically after the commands that {@code next} adds to a list. */
    public Resource<M> putWith(Function<List<Command>, Resource<M>> next) {
        Reply earlier = context.earlierReply();
        if (earlier != null) {
            return stored(earlier);
        }
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            var commands = new ArrayList<Command>();
            Resource<M> resource = next.apply(commands);
            commands.add(new ResourceCommands.PutResource(resource));
            Reply reply =
                    context.log().commit(commands.size() == 1 ? commands.getFirst() : Command.Atomic.of(commands));
            if (!(reply instanceof Reply.Rejected rejected && lostRace(resource, rejected))) {
                return stored(reply);
            }
        }
        throw AwsErrors.unavailable("The resource is changing too often. Please try again.");
    }

    private boolean lostRace(Resource<M> proposed, Reply.Rejected rejected) {
        return rejected.code().equals(ResourceType.VERSION_CONFLICT)
                || rejected.code().equals(EncryptedValues.KEY_ROTATED)
                || (proposed.version() == 0 && find(proposed.id()) != null);
    }

    /** Deletes a resource that is not referenced, and returns its last state. */
    public Resource<M> delete(String id) {
        return stored(context.log().commit(type.deletion(id)));
    }

    /** The same for a resource that must be looked up, which a retry could not do any more. */
    public Resource<M> delete(Supplier<String> id) {
        Reply earlier = context.earlierReply();
        return earlier != null ? stored(earlier) : delete(id.get());
    }

    @SuppressWarnings("unchecked") // The command was about a resource of this type.
    private Resource<M> stored(Reply reply) {
        return (Resource<M>) ((ResourceCommands.Stored) RequestContext.accepted(reply)).resource();
    }
}
