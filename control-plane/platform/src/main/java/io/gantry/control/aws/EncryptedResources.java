package io.gantry.control.aws;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.aws.core.VersionHistory;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes resources together with their encrypted values, and decrypts those, for one request. */
public final class EncryptedResources<M extends EncryptedValues.Owner> {
    private static final int MAX_ATTEMPTS = 50;

    /** A resource with the values of its new versions, by their ids. */
    public record Change<M>(Resource<M> row, Map<String, byte[]> values) {}

    private final RequestContext context;
    private final ResourceType<M> type;
    private final String encryptionError;
    private final String decryptionError;

    /** Takes the service's error codes for a key that is missing or wrong. */
    public EncryptedResources(
            RequestContext context, ResourceType<M> type, String encryptionError, String decryptionError) {
        this.context = context;
        this.type = type;
        this.encryptionError = encryptionError;
        this.decryptionError = decryptionError;
    }

    /**
     * Creates or changes a resource. Values of versions that it no longer has are removed.
     *
     * @param next reads the current resource and derives the new one; runs again after a conflict
     * @param plaintext the value of the last version, if that version is new
     */
    public Resource<M> put(Supplier<Resource<M>> next, byte @Nullable [] plaintext) {
        return put(() -> {
            Resource<M> row = next.get();
            return new Change<>(
                    row,
                    plaintext == null
                            ? Map.of()
                            : Map.of(row.model().versionIds().getLast(), plaintext));
        });
    }

    /**
     * The same where the values depend on the current resource. If a version is added to a {@link VersionHistory}, the
     * result may lack the others.
     */
    public Resource<M> put(Supplier<Change<M>> next) {
        Reply earlier = context.earlierReply();
        if (earlier != null) {
            return stored(earlier);
        }
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            View before = context.state();
            Change<M> change = next.get();
            Resource<M> row = change.row();
            Command write = write(before, change);
            // Validated against the state that newValue saw.
            Resource<M> old = type.find(before, row.id());
            if (row.version() != (old == null ? 0 : old.version())) {
                continue;
            }
            if (row.equals(old)) {
                return row;
            }
            Reply reply = context.log().commit(write);
            if (!(reply instanceof Reply.Rejected rejected)
                    || !(rejected.code().equals(EncryptedValues.KEY_ROTATED) || changedSince(row))) {
                return stored(reply);
            }
        }
        throw AwsErrors.unavailable("The resource is changing too often. Please try again.");
    }

    /**
     * As {@link #put(Supplier)}, but without a read barrier while this node's row is current; see
     * {@link Resources#tryUpdate}.
     *
     * @param next derives the change from the current resource, or from null if there is none
     */
    public Resource<M> put(String id, Function<@Nullable Resource<M>, Change<M>> next) {
        return context.rows().run(context, type.reference(id), () -> putInTurn(id, next));
    }

    private Resource<M> putInTurn(String id, Function<@Nullable Resource<M>, Change<M>> next) {
        Resources<M> resources = context.resources(type);
        Resource<M> updated = resources.tryUpdate(id, (state, row) -> write(state, next.apply(row)));
        return updated != null ? updated : put(() -> next.apply(resources.find(id)));
    }

    /** The command that stores a change which was derived from a state. */
    public Command write(View state, Change<M> change) {
        Resource<M> row = change.row();
        var added = new ArrayList<Value>();
        change.values().forEach((version, value) -> added.addAll(newValue(state, valueId(row, version), value)));
        Resource<M> old = type.find(state, row.id());
        if (old == null || old.version() != row.version()) {
            return Command.Atomic.of(List.of(updateValues(row, added), new ResourceCommands.PutResource(row)));
        }
        Command append = VersionHistory.Append.between(old, row, added);
        if (append != null) {
            return append;
        }
        Command values = EncryptedValues.ReplaceValues.of(updateValues(row, added), state);
        return Command.Atomic.of(List.of(values, new ResourceCommands.PutResource(row)));
    }

    private EncryptedValues.UpdateValues updateValues(Resource<M> row, List<Value> added) {
        return new EncryptedValues.UpdateValues(
                type.reference(row.id()), added, row.model().versionIds());
    }

    private boolean changedSince(Resource<M> proposed) {
        Resource<M> now = type.find(context.state(), proposed.id());
        return proposed.version() != (now == null ? 0 : now.version());
    }

    private List<Value> newValue(View state, String id, byte[] plaintext) {
        if (state.get(EncryptedValues.TABLE, id) != null) {
            return List.of();
        }
        NodeContext node = context.node();
        try {
            EncryptionKey key = node.keyring()
                    .forEncryption(
                            EncryptedValues.fingerprintInUse(node.replica().state()));
            return List.of(new Value(id, key.fingerprint(), key.encrypt(plaintext, binding(id))));
        } catch (KeyUnavailableException unavailable) {
            throw error(encryptionError, unavailable);
        }
    }

    /** Deletes a resource with its values, and returns its last state. */
    public Resource<M> delete(String id) {
        Command values = EncryptedValues.deletion(type.reference(id));
        return stored(context.log().commit(Command.Atomic.of(List.of(values, type.deletion(id)))));
    }

    /** The encrypted value of a version, from the state that {@code row} was read from. */
    public Value encrypted(View state, Resource<M> row, String version) {
        return Check.present(state.get(EncryptedValues.TABLE, valueId(row, version)), row.id());
    }

    /** The value of a version, from the state that {@code row} was read from. */
    public byte[] decrypt(View state, Resource<M> row, String version) {
        Value value = encrypted(state, row, version);
        try {
            return context.node()
                    .keyring()
                    .require(value.fingerprint())
                    .decrypt(value.ciphertext(), binding(value.id()));
        } catch (KeyUnavailableException unavailable) {
            throw error(decryptionError, unavailable);
        }
    }

    private String valueId(Resource<M> row, String version) {
        return EncryptedValues.id(type.reference(row.id()), version);
    }

    private String binding(String valueId) {
        return EncryptedValues.binding(context.region(), valueId);
    }

    private static RuntimeException error(String code, KeyUnavailableException cause) {
        String message = String.valueOf(cause.getMessage());
        return cause.isTemporary() ? AwsErrors.unavailable(message) : AwsErrors.of(code, message);
    }

    @SuppressWarnings("unchecked") // The command was about a resource of this type.
    private Resource<M> stored(Reply reply) {
        return (Resource<M>) ((ResourceCommands.Stored) RequestContext.accepted(reply)).resource();
    }
}
