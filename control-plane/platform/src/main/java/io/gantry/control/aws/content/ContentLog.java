package io.gantry.control.aws.content;

import io.gantry.common.check.Check;
import io.gantry.common.time.Waiting;
import io.gantry.control.aws.core.ContentState;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads and writes what content needs of the replicated state: its key, and leases. */
public record ContentLog(CommandLog commands, Replica replica, Waiting waiting, Keyring keyring) {
    private static final int KEY_BYTES = 32;
    private static final int TIMEOUT_SECONDS = 10;

    /** The key of all content, generated at its first use. */
    byte[] key() throws StoreException {
        try {
            if (ContentState.key(replica.state()) == null) {
                createKey();
            }
            Value value = Check.present(ContentState.key(replica.state()), "content key");
            return keyring.require(value.fingerprint()).decrypt(value.ciphertext(), binding());
        } catch (KeyUnavailableException missing) {
            throw StoreException.of(missing);
        }
    }

    private void createKey() throws StoreException {
        await(replica.catchUp());
        State state = replica.state();
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        EncryptionKey secretsKey = keyring.forEncryption(EncryptedValues.fingerprintInUse(state));
        commit(new ContentState.CreateKey(
                new Value(ContentState.KEY_ID, secretsKey.fingerprint(), secretsKey.encrypt(key, binding()))));
    }

    private String binding() {
        return EncryptedValues.binding(
                Check.present(replica.state().realm(), "installation").home(), ContentState.KEY_ID);
    }

    void commit(Command command) throws StoreException {
        CommandLog.Committed committed = await(commands.submit(command));
        await(replica.await(committed.index()));
        switch (committed.reply()) {
            case Reply.Rejected rejected ->
                throw new StoreException(StoreException.Kind.UNAVAILABLE, rejected.message(), null);
            case Reply.Refused refused ->
                throw new StoreException(StoreException.Kind.UNAVAILABLE, refused.message(), null);
            default -> {}
        }
    }

    private <T> T await(CompletableFuture<T> future) throws StoreException {
        try {
            return waiting.await(future, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw StoreException.of(closing);
        } catch (ExecutionException | TimeoutException failed) {
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, "The control plane has no quorum. Please try again.", failed);
        }
    }
}
