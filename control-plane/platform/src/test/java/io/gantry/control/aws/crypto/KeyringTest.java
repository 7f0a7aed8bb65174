package io.gantry.control.aws.crypto;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyringTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    @TempDir
    Path directory;

    private final Set<String> down = new HashSet<>();

    private Keyring node(String name) {
        return new Keyring(new KeyFile(directory.resolve(name)), offered -> {
            var answers = NODES.stream()
                    .filter(other -> !other.equals(name) && !down.contains(other))
                    .map(other -> node(other).merge(offered))
                    .toList();
            return new Keyring.Exchange(
                    2, answers.size(), answers.stream().flatMap(List::stream).toList());
        });
    }

    @Test
    void aNewKeyIsUsedOnlyOnceAMajorityHasIt() throws IOException {
        down.addAll(List.of("b", "c"));
        assertThatThrownBy(() -> node("a").forEncryption(null)).hasMessageContaining("majority");
        down.remove("b");
        EncryptionKey key = node("a").forEncryption(null);
        String ciphertext = key.encrypt("swordfish".getBytes(UTF_8), "here");

        down.clear();
        down.add("a");
        EncryptionKey copied = node("c").require(key.fingerprint());
        assertThat(copied.decrypt(ciphertext, "here")).asString(UTF_8).isEqualTo("swordfish");
        assertThatThrownBy(() -> copied.decrypt(ciphertext, "elsewhere")).hasMessageContaining("altered");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("c"))))
                .isEqualTo("rw-------");
    }

    @Test
    void aMissingOrWrongKeyIsNotReplaced() throws IOException {
        String lost = EncryptionKey.generate().fingerprint();
        assertThatThrownBy(() -> node("a").forEncryption(lost)).hasMessageContainingAll(lost, "is missing");
        assertThat(directory).isEmptyDirectory();
        Files.writeString(directory.resolve("a"), EncryptionKey.generate().encoded());
        assertThatThrownBy(() -> node("a").forEncryption(lost)).hasMessageContaining("a different key");
    }

    @Test
    void aKeyFileFromAnEditorIsReadOrRejectedWithoutQuotingIt() throws IOException {
        String key = EncryptionKey.generate().encoded();
        var file = new KeyFile(directory.resolve("a"));
        for (String text : List.of(key, key + "\r\n", "\uFEFF" + key + "\n", "\n " + key + "\t\n\n")) {
            Files.writeString(directory.resolve("a"), text);
            assertThat(file.read()).extracting(EncryptionKey::encoded).containsExactly(key);
        }
        for (byte[] bytes : List.of(key.getBytes(UTF_16), key.substring(4).getBytes(UTF_8))) {
            Files.write(directory.resolve("a"), bytes);
            assertThatThrownBy(file::read).hasMessageContaining("line 1").hasMessageNotContaining(key.substring(4));
        }
    }

    @Test
    void aReplacedOrDeletedKeyFileTakesEffectAtOnce() throws IOException {
        Path path = directory.resolve("a");
        var file = new KeyFile(path);
        for (int day = 1; day <= 2; day++) {
            String key = EncryptionKey.generate().encoded();
            Files.setLastModifiedTime(Files.writeString(path, key), FileTime.from(day, TimeUnit.DAYS));
            assertThat(file.read())
                    .isSameAs(file.read())
                    .extracting(EncryptionKey::encoded)
                    .containsExactly(key);
        }
        Files.delete(path);
        assertThat(file.read()).isEmpty();
    }
}
