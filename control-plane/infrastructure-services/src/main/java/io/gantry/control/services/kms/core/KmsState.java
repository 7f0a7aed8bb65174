package io.gantry.control.services.kms.core;

import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;

/** Declares the state of KMS. */
public final class KmsState {
    private static final String NOT_FOUND = "NotFoundException";

    /** An alias; its row also references the key. */
    public record StoredAlias(String keyId, long updatedAtMillis) {}

    public static final ResourceType<StoredKey> KEYS = ResourceType.of(
                    "kms.keys", StoredKey.class, id -> new Rejected(NOT_FOUND, "Key '" + id + "' does not exist"))
            .quota(1_000, "LimitExceededException")
            .tooManyTags("LimitExceededException")
            .build();

    /** Aliases by name, which starts with {@code alias/}. */
    public static final ResourceType<StoredAlias> ALIASES = ResourceType.of(
                    "kms.aliases", StoredAlias.class, id -> new Rejected(NOT_FOUND, id + " is not found."))
            .duplicate(id -> new Rejected("AlreadyExistsException", id + " already exists."))
            .build();

    public static final DueIndex<StoredKey> ROTATIONS = new DueIndex<>(KEYS, StoredKey::rotationDueAtMillis);

    /** Starts a key's waiting period. Answered with the stored key. */
    public record ScheduleDeletion(String keyId, long windowMillis) implements Command {}

    private enum Expiry implements Deadline.Kind {
        DELETE_KMS_KEY
    }

    private KmsState() {}

    public static void declare(Schema.Builder schema) {
        KEYS.declarePolicy(schema, StoredKey::policy, StoredKey::withPolicy);
        KEYS.declare(schema);
        ALIASES.declare(schema);
        schema.command("kms.scheduleDeletion", FeatureLevel.V3, ScheduleDeletion.class, KmsState::schedule)
                .deadline(Expiry.DELETE_KMS_KEY, KmsState::expire);
    }

    public static List<String> aliasesOf(View state, String keyId) {
        return Reference.sourcesOf(state, KEYS.reference(keyId))
                .map(ResourceType::idOf)
                .toList();
    }

    /** Terraform recognizes this wording. */
    public static Rejected pendingDeletion(String keyId) {
        return new Rejected("KMSInvalidStateException", "Key " + keyId + " is pending deletion.");
    }

    private static Reply schedule(Tx tx, ScheduleDeletion command) {
        Resource<StoredKey> row = KEYS.find(tx, command.keyId());
        if (row == null) {
            return KEYS.notFound(command.keyId());
        }
        if (row.model().pendingDeletion()) {
            return pendingDeletion(row.id());
        }
        long due = tx.nowMillis() + command.windowMillis();
        tx.schedule(due, Expiry.DELETE_KMS_KEY, row.id());
        return KEYS.put(tx, row.withModel(row.model().withDeletionAt(due)));
    }

    private static void expire(Tx tx, String id) {
        Resource<StoredKey> row = KEYS.find(tx, id);
        if (row != null && row.model().pendingDeletion() && row.model().deletionAtMillis() <= tx.nowMillis()) {
            aliasesOf(tx, id).forEach(alias -> ALIASES.delete(tx, alias));
            tx.apply(EncryptedValues.deletion(KEYS.reference(id)));
            KEYS.delete(tx, id);
        }
    }
}
