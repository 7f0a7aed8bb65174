package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;

/** The commands that all plain resources share. */
public final class ResourceCommands {
    /**
     * Creates a resource of version 0, or replaces the stored one of the same version. Answered by
     * {@link Stored} or {@link Reply.Rejected}.
     */
    public record PutResource(Resource<?> resource) implements Command {}

    /** Deletes a resource. Answered by {@link Stored} with its last state, or a rejection. */
    public record DeleteResource(String type, String id) implements Command {}

    /** The resource that a command wrote or deleted. */
    public record Stored(Resource<?> resource) implements Reply {}

    enum Expiry implements Deadline.Kind {
        EXPIRE_RESOURCE
    }

    private ResourceCommands() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(Reference.TABLE)
                .reply("resource", Stored.class)
                .command("resource=", 2, PutResource.class, ResourceCommands::put)
                .command("resource-", 2, DeleteResource.class, ResourceCommands::delete)
                .deadline(Expiry.EXPIRE_RESOURCE, ResourceCommands::expire);
    }

    private static Reply put(Tx tx, PutResource put) {
        return ResourceType.ofRow(put.resource()).putUntyped(tx, put.resource());
    }

    private static Reply delete(Tx tx, DeleteResource delete) {
        return ResourceType.named(delete.type()).delete(tx, delete.id());
    }

    private static void expire(Tx tx, String reference) {
        ResourceType<?> type = ResourceType.ofReference(reference);
        Resource<?> row = type.find(tx, ResourceType.idOf(reference));
        if (row != null && row.expiresAtMillis() != 0 && row.expiresAtMillis() <= tx.nowMillis()) {
            type.delete(tx, row.id());
        }
    }
}
