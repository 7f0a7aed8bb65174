package io.gantry.control.services.secretsmanager.core;

import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;

/** Declares the state of Secrets Manager. */
public final class SecretsState {
    /** Secrets by name. */
    public static final ResourceType<StoredSecret> SECRETS = ResourceType.of(
                    "secretsmanager.secrets",
                    StoredSecret.class,
                    _ -> new Rejected("ResourceNotFoundException", "Secrets Manager can't find the specified secret."))
            .tooManyTags("InvalidParameterException")
            .build();

    /** Starts a secret's recovery window, unless it has begun. Answered with the stored secret. */
    public record ScheduleDeletion(String name, long windowMillis) implements Command {}

    private enum Expiry implements Deadline.Kind {
        DELETE_SECRET
    }

    private SecretsState() {}

    public static void declare(Schema.Builder schema) {
        SECRETS.declare(schema);
        SECRETS.declarePolicy(schema, StoredSecret::policy, StoredSecret::withPolicy);
        Rotation.TYPE.declare(schema);
        schema.command(
                        "secretsmanager.scheduleDeletion",
                        FeatureLevel.V2,
                        ScheduleDeletion.class,
                        SecretsState::schedule)
                .deadline(Expiry.DELETE_SECRET, SecretsState::expire);
    }

    private static Reply schedule(Tx tx, ScheduleDeletion command) {
        Resource<StoredSecret> row = SECRETS.find(tx, command.name());
        if (row == null) {
            return SECRETS.notFound(command.name());
        }
        if (row.model().deletion() != null) {
            return new ResourceCommands.Stored(row);
        }
        var deletion = new StoredSecret.Deletion(tx.nowMillis(), tx.nowMillis() + command.windowMillis());
        tx.schedule(deletion.dueAtMillis(), Expiry.DELETE_SECRET, row.id());
        return SECRETS.put(tx, row.withModel(row.model().withDeletion(deletion)));
    }

    private static void expire(Tx tx, String name) {
        Resource<StoredSecret> row = SECRETS.find(tx, name);
        StoredSecret.Deletion deletion = row == null ? null : row.model().deletion();
        if (deletion != null && deletion.dueAtMillis() <= tx.nowMillis()) {
            tx.apply(EncryptedValues.deletion(SECRETS.reference(name)));
            SECRETS.delete(tx, name);
        }
    }
}
