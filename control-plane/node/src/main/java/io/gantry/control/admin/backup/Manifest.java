package io.gantry.control.admin.backup;

import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.core.BackupState.StoredBackup;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Describes a backup. It is stored last, as JSON without encryption, and holds no secret.
 *
 * @param keyFingerprint of the secrets key that encrypts the snapshot
 * @param bytes the size of the snapshot before compression
 * @param sha256 of the snapshot before compression
 * @param rows the row count of each non-empty table of the running control plane
 */
public record Manifest(
        int format, StoredBackup backup, String keyFingerprint, long bytes, String sha256, Map<String, Integer> rows) {
    static final int FORMAT = 1;

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    public String id() {
        return backup.id();
    }

    byte[] encode() {
        return JSON.writeValueAsBytes(this);
    }

    static Manifest decode(String id, byte[] json) throws IOException {
        try {
            if (JSON.readTree(json).path("format").asInt(0) > FORMAT) {
                throw new IOException("%s was written by a newer release".formatted(id));
            }
            Manifest manifest = JSON.readValue(json, Manifest.class);
            if (manifest != null && manifest.id().equals(id)) {
                return manifest;
            }
        } catch (JacksonException malformed) {
            throw new BackupBlobs.CorruptException(id, "it is not a manifest");
        }
        throw new BackupBlobs.CorruptException(id, "it is not the manifest of that backup");
    }

    static Map<String, Integer> countRows(State root) {
        var rows = new TreeMap<String, Integer>();
        for (State region :
                Stream.concat(Stream.of(root), root.regions().values()).toList()) {
            for (Table<?, ?> table : Schema.installed().tables()) {
                table.forEachStored(region, _ -> rows.merge(table.name(), 1, Integer::sum));
            }
        }
        return rows;
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
