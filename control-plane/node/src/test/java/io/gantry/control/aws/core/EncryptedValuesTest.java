package io.gantry.control.aws.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.EncryptedValues.ActivateKey;
import io.gantry.control.aws.core.EncryptedValues.Reencrypt;
import io.gantry.control.aws.core.EncryptedValues.UpdateValues;
import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncryptedValuesTest {
    private final TestNode node = new TestNode();

    private static Command store(String owner, String key, String ciphertext) {
        return new UpdateValues(owner, List.of(new Value(owner + " 1", key, ciphertext)), List.of("1"));
    }

    @Test
    void aValueThatWasEncryptedBeforeARotationIsRejectedAfterIt() {
        node.submit(new ActivateKey("new"));
        assertThat(node.submit(store("a", "old", "x"))).isInstanceOf(Reply.Rejected.class);
        assertThat(node.submit(store("a", "new", "x"))).isEqualTo(Reply.DONE);
    }

    @Test
    void reencryptionNeitherRevivesNorOverwritesWhatChangedMeanwhile() {
        List<String> owners = List.of("deleted", "kept", "recreated");
        owners.forEach(owner -> node.submit(store(owner, "old", "x")));
        node.submit(new ActivateKey("new"));
        node.submit(EncryptedValues.deletion("deleted"));
        node.submit(EncryptedValues.deletion("recreated"));
        node.submit(store("recreated", "new", "z"));

        node.submit(new Reencrypt(owners.stream()
                .map(owner -> new Value(owner + " 1", "new", "y"))
                .toList()));

        assertThat(node.context.replica().state().get(EncryptedValues.TABLE).values())
                .containsExactly(new Value("kept 1", "new", "y"), new Value("recreated 1", "new", "z"));
    }
}
