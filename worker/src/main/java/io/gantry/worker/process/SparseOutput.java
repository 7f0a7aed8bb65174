package io.gantry.worker.process;

import io.gantry.common.disk.WholeFile;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the disk use of an output file by deallocating its oldest part. Unlike copying and truncating, this keeps byte
 * offsets valid and cannot lose a concurrent write.
 */
record SparseOutput(Path path) {
    private static final Logger log = LoggerFactory.getLogger(SparseOutput.class);

    static SparseOutput of(ProcessDirectory directory, Output output) {
        return new SparseOutput(directory.path().resolve(output == Output.STDOUT ? "out" : "err"));
    }

    private Path startFile() {
        return path.resolveSibling(path.getFileName() + ".start");
    }

    /** The offset of the first byte that is still stored. */
    long start() throws IOException {
        long start = Files.exists(startFile()) ? Long.parseLong(Files.readString(startFile())) : 0;
        return start > path.toFile().length() ? 0 : start;
    }

    /** Keeps the latest {@code retainedBytes} once the file stores a quarter more. */
    void trim(long retainedBytes) {
        long start = path.toFile().length() - retainedBytes;
        try {
            if (start <= 0 || start - start() < retainedBytes / 4) {
                return;
            }
            WholeFile.write(startFile(), Long.toString(start).getBytes(StandardCharsets.UTF_8));
            Process fallocate = new ProcessBuilder(
                            "fallocate", "--punch-hole", "--length", Long.toString(start), path.toString())
                    .redirectErrorStream(true)
                    .start();
            try (var errors = fallocate.getInputStream()) {
                String error = new String(errors.readAllBytes(), StandardCharsets.UTF_8);
                if (!error.isEmpty()) {
                    throw new IOException(error.strip());
                }
            }
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", path)
                    .addKeyValue("error", failure.getMessage())
                    .log("old output not deallocated");
        }
    }
}
