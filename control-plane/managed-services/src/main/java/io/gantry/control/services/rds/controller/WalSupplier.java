package io.gantry.control.services.rds.controller;

import io.gantry.control.aws.content.StoreException;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.Timeline;
import io.gantry.control.services.rds.core.Wal;
import io.gantry.control.services.rds.core.WalChunk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives a server that recovers each file that it asks for, so that its volume need not hold all the WAL. It blocks. */
record WalSupplier(View view, WalStore store, EngineScript script, Database.Recovery recovery) {

    private static final Pattern FILE = Pattern.compile("0[0-9A-F]{7}(0[0-9A-F]{15}|\\.history)");

    /** Returns when the server asks for no further file. */
    void supply() throws IOException {
        String name = script.text(new byte[0], "supply_wal");
        while (FILE.matcher(name).matches()) {
            String wanted = name;
            name = store.transfer(Wal.SEGMENT_BYTES, () -> {
                byte[] file = read(wanted);
                return script.text(file, "supply_wal", wanted, file.length);
            });
        }
    }

    /** Empty if the archive never had it. A file that cannot be read is not supplied, so the engine waits. */
    private byte[] read(String name) throws IOException {
        int timeline = Wal.timelineOf(name);
        if (timeline > recovery.target().timeline()) {
            return new byte[0];
        }
        if (name.endsWith(".history")) {
            return ArchiveState.of(view, recovery.server()).spans().stream()
                    .filter(span -> span.number() == recovery.span())
                    .flatMap(span -> Stream.ofNullable(span.timeline().ancestor(timeline)))
                    .map(Timeline::historyFile)
                    .collect(Collectors.joining())
                    .getBytes(StandardCharsets.US_ASCII);
        }
        try {
            return store.read(ArchiveState.file(
                    view, new WalChunk.Key(recovery.server(), recovery.span(), timeline, Wal.startOf(name))));
        } catch (StoreException failure) {
            boolean lasts = failure.kind() == StoreException.Kind.CORRUPT
                    || failure.kind() == StoreException.Kind.LOST
                    || failure.getCause() instanceof NoSuchFileException;
            String message = "The archived WAL file %s cannot be read. %s%s"
                    .formatted(name, lasts ? "Restore to an earlier time. " : "", failure.getMessage());
            script.text(message.getBytes(StandardCharsets.UTF_8), "explain_recovery", lasts ? "failure" : "problem");
            throw failure;
        }
    }
}
