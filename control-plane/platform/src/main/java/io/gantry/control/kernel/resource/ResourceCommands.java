package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;

/** The commands that all plain resources share. */
public final class ResourceCommands {
    /**
     * Creates a resource of version 0, or replaces the stored one of the same version. Answered by {@link Stored} or
     * {@link Reply.Rejected}.
     */
    public record PutResource(Resource<?> resource) implements Command {}

    /**
     * A {@link PutResource} whose model is a {@link ModelPatch} of the stored row of the same version. It has the same
     * effect and the same replies.
     */
    public record PatchResource(Resource<?> resource, List<ModelPatch.Run> omitted) implements Command {

        /** The patch for a put; the put itself if the state does not allow one. */
        public static Command replacing(PutResource put, View state) {
            Resource<?> next = put.resource();
            Resource<?> stored = ResourceType.ofRow(next).find(state, next.id());
            if (stored == null || stored.version() != next.version()) {
                return put;
            }
            ModelPatch patch = ModelPatch.between(stored.model(), next.model());
            return patch == null ? put : new PatchResource(withModel(next, patch.model()), patch.omitted());
        }
    }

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
                .command("resource=", FeatureLevel.V2, PutResource.class, ResourceCommands::put)
                .command("resource.patch", FeatureLevel.V3, PatchResource.class, ResourceCommands::patch)
                .command("resource-", FeatureLevel.V2, DeleteResource.class, ResourceCommands::delete)
                .deadline(Expiry.EXPIRE_RESOURCE, ResourceCommands::expire);
    }

    private static Reply put(Tx tx, PutResource put) {
        return ResourceType.ofRow(put.resource()).putUntyped(tx, put.resource());
    }

    private static Reply patch(Tx tx, PatchResource patch) {
        Resource<?> next = patch.resource();
        ResourceType<?> type = ResourceType.ofRow(next);
        Resource<?> stored = type.find(tx, next.id());
        if (stored == null) {
            return type.notFound(next.id());
        }
        Object model = stored.version() == next.version()
                ? new ModelPatch(next.model(), patch.omitted()).applyTo(stored.model())
                : null;
        return model == null ? ResourceType.conflict(next.id()) : type.putUntyped(tx, withModel(next, model));
    }

    @SuppressWarnings("unchecked") // The model keeps its class.
    private static Resource<?> withModel(Resource<?> row, Object model) {
        return ((Resource<Object>) row).withModel(model);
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
