package io.gantry.control.kernel.state;

import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;

/** Stores the access keys of accounts, in the home state. The root key is not among them. */
public final class AccountKeys {
    public static final Table<String, AccountKey> TABLE =
            Table.of("accountKeys", AccountKey.class, row -> row.key().id());

    private AccountKeys() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("key+", FeatureLevel.V1, Command.CreateAccountKey.class, AccountKeys::create)
                .command("key-", FeatureLevel.V1, Command.DeleteAccountKey.class, AccountKeys::delete);
    }

    private static Reply create(Tx tx, Command.CreateAccountKey create) {
        String id = create.key().id();
        if (isRoot(tx, id) || tx.get(TABLE, id) != null) {
            return new Refused(Cause.CONFLICT, "There is an access key %s.".formatted(id));
        }
        tx.put(TABLE, new AccountKey(create.key(), create.account(), tx.nowMillis()));
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, Command.DeleteAccountKey delete) {
        String id = delete.id();
        if (isRoot(tx, id)) {
            return new Refused(Cause.INVALID_PARAMETER, "%s is the root key, which cannot be deleted.".formatted(id));
        }
        if (tx.get(TABLE, id) == null) {
            return new Refused(Cause.RESOURCE_NOT_FOUND, "There is no access key %s.".formatted(id));
        }
        tx.remove(TABLE, id);
        return Reply.DONE;
    }

    private static boolean isRoot(Tx tx, String id) {
        InstallationIdentity realm = tx.realm();
        return realm != null && realm.rootKey().id().equals(id);
    }
}
