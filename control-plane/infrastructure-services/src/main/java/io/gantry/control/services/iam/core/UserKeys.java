package io.gantry.control.services.iam.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands for users' access keys. They apply in the state that holds the user. */
public final class UserKeys {
    private static final int MAX_KEYS = 2;
    private static final String SOURCE = "iam.accessKeys/";

    /** Adds an active key to the user with a row id. Answered by {@link Created} or a rejection. */
    public record Create(AccessKey key, String account, String user) implements Command {}

    /** Activates or deactivates a key of a user. */
    public record SetActive(String id, String user, boolean active) implements Command {}

    /** Deletes a key of a user. */
    public record Delete(String id, String user) implements Command {}

    /** Names the new key. Replies are kept for retries, so this one has no secret. */
    public record Created(String id) implements Reply {}

    private UserKeys() {}

    static void declare(Schema.Builder schema) {
        schema.tables(IamState.ACCESS_KEYS)
                .reply("iam.keyCreated", Created.class)
                .command("iam.createKey", FeatureLevel.V2, Create.class, UserKeys::create)
                .command("iam.setKeyActive", FeatureLevel.V2, SetActive.class, UserKeys::setActive)
                .command("iam.deleteKey", FeatureLevel.V2, Delete.class, UserKeys::delete);
    }

    /** The keys of the user with a row id, in the order of their ids. */
    public static List<UserKey> of(View view, String user) {
        return Reference.sourcesOf(view, IamState.USERS.reference(user))
                .filter(source -> source.startsWith(SOURCE))
                .map(source -> source.substring(SOURCE.length()))
                .map(id -> Check.present(view.get(IamState.ACCESS_KEYS, id), id))
                .toList();
    }

    public static Rejected notFound(String id) {
        return new Rejected(IamState.NO_SUCH_ENTITY, "The Access Key with id %s cannot be found.".formatted(id));
    }

    private static Reply create(Tx tx, Create create) {
        String id = create.key().id();
        if (IamState.USERS.find(tx, create.user()) == null) {
            return IamState.USERS.notFound(create.user());
        }
        if (of(tx, create.user()).size() >= MAX_KEYS) {
            return new Rejected(IamState.LIMIT_EXCEEDED, "Cannot exceed quota for AccessKeysPerUser: " + MAX_KEYS);
        }
        if (tx.get(IamState.ACCESS_KEYS, id) != null) {
            return new Rejected(IamState.ALREADY_EXISTS, "The access key %s already exists.".formatted(id));
        }
        tx.put(IamState.ACCESS_KEYS, new UserKey(create.key(), create.account(), create.user(), true, tx.nowMillis()));
        Reference.update(tx, SOURCE + id, List.of(), List.of(IamState.USERS.reference(create.user())));
        return new Created(id);
    }

    private static Reply setActive(Tx tx, SetActive set) {
        UserKey old = find(tx, set.user(), set.id());
        if (old == null) {
            return notFound(set.id());
        }
        tx.put(
                IamState.ACCESS_KEYS,
                new UserKey(old.key(), old.account(), old.user(), set.active(), old.createdAtMillis()));
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, Delete delete) {
        if (find(tx, delete.user(), delete.id()) == null) {
            return notFound(delete.id());
        }
        tx.remove(IamState.ACCESS_KEYS, delete.id());
        Reference.update(tx, SOURCE + delete.id(), List.of(IamState.USERS.reference(delete.user())), List.of());
        return Reply.DONE;
    }

    /** Finds a key through its user, so never one of another account. */
    public static @Nullable UserKey find(View view, String user, String id) {
        return of(view, user).stream()
                .filter(row -> row.key().id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
