package io.gantry.control.admin;

import io.gantry.common.check.Check;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Rotates the key that encrypts secrets and parameters. The first call activates a new key. The second encrypts values
 * with it for a few seconds, and is repeated until none remains.
 */
public record SecretsKeyCalls(NodeContext node) {
    private static final int MAX_BATCH_BYTES = 256 * 1024;
    private static final int MAX_BATCH_VALUES = 500;
    private static final Duration MAX_CALL_TIME = Duration.ofSeconds(3);

    public Map<String, OperatorCall> byName() {
        return Map.of("rotate-secrets-key", _ -> rotate(), "reencrypt-secrets", _ -> reencrypt());
    }

    private JsonNode rotate() {
        try {
            String fingerprint = node.keyring().generateOnAllNodes().fingerprint();
            submit(new EncryptedValues.ActivateKey(fingerprint));
            return JsonNodeFactory.instance.objectNode().put("fingerprint", fingerprint);
        } catch (KeyUnavailableException unavailable) {
            throw OperatorRefused.conflict(String.valueOf(unavailable.getMessage()));
        }
    }

    private JsonNode reencrypt() {
        long deadline = node.clock().nanoTime() + MAX_CALL_TIME.toNanos();
        Map<String, String> lost = lostKeys();
        Predicate<Value> readable = value -> !lost.containsKey(value.fingerprint());
        for (State region : state().everywhere().toList()) {
            AccountRegion owner = Check.present(region.realm(), "identity").home();
            Iterator<Value> outdated = outdated(region).filter(readable).iterator();
            while (outdated.hasNext() && node.clock().nanoTime() - deadline < 0) {
                String active = Check.present(EncryptedValues.activeKey(region), "active key");
                var batch = new EncryptedValues.Reencrypt(batch(owner, outdated, active));
                submit(new Command.Within(owner, batch));
            }
        }
        long remaining = outdated().filter(readable).count();
        if (remaining == 0) {
            state().everywhere().forEach(region -> rejectLostValues(region, lost));
        }
        var reply = JsonNodeFactory.instance.objectNode().put("remaining", remaining);
        lost.keySet().forEach(reply.putArray("missingKeys")::add);
        return reply;
    }

    /** The reasons why outdated keys are unavailable, by their fingerprints. */
    private Map<String, String> lostKeys() {
        var lost = new HashMap<String, String>();
        for (String fingerprint : outdated().map(Value::fingerprint).distinct().toList()) {
            try {
                node.keyring().require(fingerprint);
            } catch (KeyUnavailableException missing) {
                if (!missing.isTemporary()) {
                    lost.put(fingerprint, String.valueOf(missing.getMessage()));
                }
            }
        }
        return lost;
    }

    /** Users cannot delete a data key, so a lost one must not fail every later rotation. */
    private static void rejectLostValues(State region, Map<String, String> lost) {
        for (Value value : outdated(region).toList()) {
            String reason = lost.get(value.fingerprint());
            if (reason != null && !FieldCipher.isDataKey(value)) {
                throw failure(
                        Check.present(region.realm(), "identity").home(),
                        value,
                        reason + " All readable values have the new key.");
            }
        }
    }

    private Stream<Value> outdated() {
        return state().everywhere().flatMap(SecretsKeyCalls::outdated);
    }

    private static Stream<Value> outdated(State region) {
        String active = EncryptedValues.activeKey(region);
        return region.get(EncryptedValues.TABLE)
                .values()
                .filter(value -> active != null && !value.fingerprint().equals(active));
    }

    private List<Value> batch(AccountRegion owner, Iterator<Value> outdated, String active) {
        var batch = new ArrayList<Value>();
        int bytes = 0;
        while (outdated.hasNext() && bytes < MAX_BATCH_BYTES && batch.size() < MAX_BATCH_VALUES) {
            Value value = reencrypted(owner, outdated.next(), active);
            batch.add(value);
            bytes += value.ciphertext().length();
        }
        return batch;
    }

    private Value reencrypted(AccountRegion owner, Value old, String active) {
        String binding = EncryptedValues.binding(owner, old.id());
        try {
            EncryptionKey oldKey = node.keyring().require(old.fingerprint());
            byte[] plaintext = oldKey.decrypt(old.ciphertext(), binding);
            return new Value(old.id(), active, node.keyring().require(active).encrypt(plaintext, binding));
        } catch (KeyUnavailableException unreadable) {
            throw failure(owner, old, String.valueOf(unreadable.getMessage()));
        }
    }

    private static OperatorRefused failure(AccountRegion owner, Value value, String reason) {
        return OperatorRefused.conflict("%s in %s cannot be encrypted anew. %s".formatted(value.id(), owner, reason));
    }

    private State state() {
        return Subjects.fresh(node.replica()).state();
    }

    private void submit(Command command) {
        new SubmittedCall(node.commands()).accept(command);
    }
}
