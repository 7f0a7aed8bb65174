package io.gantry.control.aws.restic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.ResticRepository;
import io.gantry.common.volume.VolumePassphrase;
import io.gantry.common.wire.Hash;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates restic repositories and gives access to them. A new one is empty: the first job runs {@code restic init}. To
 * delete one, apply {@link ResticState.DeleteRepository}.
 */
public record ResticRepositories(NodeContext node) {
    static final String NAME = "[A-Za-z0-9_-]{1,128}";

    /** Outside the operator API's paths, which demand a signature, and not a bucket's name. */
    static final String PATH_PREFIX = "/_restic/";

    /**
     * Creates a repository unless it exists, without blocking. Completes once this node's state has it. A call that
     * failed can be repeated.
     *
     * @param name letters, digits, hyphens and underscores, such as the id of a volume
     */
    public CompletableFuture<Void> create(AccountRegion region, String name) {
        Check.that(name.matches(NAME), name);
        State root = node.replica().state();
        CommandLog log = root.isHome(region) ? node.commands() : node.commands().within(region);
        return CompletableFuture.supplyAsync(
                        () -> creation(root, region, name), node.storage().executor())
                .thenCompose(log::submit)
                .thenCompose(committed -> {
                    if (committed.reply() instanceof Reply.Rejected rejected) {
                        throw AwsErrors.unavailable(rejected.message());
                    }
                    return node.replica().await(committed.index()).thenRun(() -> {});
                });
    }

    /**
     * The command that creates a repository unless it exists. May block. It is rejected with
     * {@link EncryptedValues#KEY_ROTATED} if the key is rotated first.
     *
     * @throws KeyUnavailableException if no key can be used
     */
    public ResticState.CreateRepository creation(State root, AccountRegion region, String name) {

        String id = ResticState.secretId(name);
        EncryptionKey key = node.keyring().forEncryption(EncryptedValues.fingerprintInUse(root));
        String binding = EncryptedValues.binding(region, id);
        // Derived, so that a control plane restored from an older backup can still unlock the volume.
        String secrets = HexFormat.of().formatHex(key.derive("token " + binding))
                + ':'
                + HexFormat.of().formatHex(key.derive("password " + binding));
        String ciphertext = key.encrypt(secrets.getBytes(US_ASCII), binding);
        return new ResticState.CreateRepository(name, new Value(id, key.fingerprint(), ciphertext));
    }

    /**
     * The access of one worker to a repository, which never changes; null if there is no such repository. Does not
     * block.
     *
     * @param state of the region
     * @throws KeyUnavailableException if this node does not have the key yet
     */
    public @Nullable ResticRepository access(View state, AccountRegion region, String name, WorkerId worker) {
        String[] parts = secrets(state, region, name);
        if (parts == null) {
            return null;
        }
        String path = PATH_PREFIX + region.region() + '/' + region.account() + '/' + name + '/';
        String user = worker.toString();
        byte[] signature = Hash.hmac(parts[0].getBytes(US_ASCII), user);
        return new ResticRepository(path, user, HexFormat.of().formatHex(signature), parts[1]);
    }

    /**
     * The passphrase of the volume whose repository this is; null if there is no such repository. A worker cannot
     * derive it from its {@link #access}.
     *
     * @throws KeyUnavailableException if this node does not have the key yet
     */
    public @Nullable VolumePassphrase volumePassphrase(View state, AccountRegion region, String name) {
        String[] parts = secrets(state, region, name);
        // Stored volumes depend on this text, which is no worker's id.
        return parts == null
                ? null
                : new VolumePassphrase(
                        HexFormat.of().formatHex(Hash.hmac(parts[0].getBytes(US_ASCII), "volume passphrase")));
    }

    /** The token, which never leaves the nodes, and restic's password. */
    private String @Nullable [] secrets(View state, AccountRegion region, String name) {
        Value secret = state.get(EncryptedValues.TABLE, ResticState.secretId(name));
        if (secret == null) {
            return null;
        }
        byte[] plain = node.keyring()
                .requireLocal(secret.fingerprint())
                .decrypt(secret.ciphertext(), EncryptedValues.binding(region, secret.id()));
        return new String(plain, US_ASCII).split(":", -1);
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
