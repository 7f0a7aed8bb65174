package io.gantry.worker.volume;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The bytes below a volume's outermost file system: a file on the worker, or an image in Ceph. */
interface Disk {

    /** Returns the file or device, which this worker alone may write from now on. */
    Path open() throws IOException, InterruptedException;

    /** The file or device, also if its client has ended; null once it is closed. */
    @Nullable Path lastOpened() throws IOException;

    /** Makes it at least this long. */
    void extend(long bytes) throws IOException, InterruptedException;

    /** A sparse file, which is always open. */
    record Local(Path file) implements Disk {
        @Override
        public Path open() {
            return file;
        }

        @Override
        public Path lastOpened() {
            return file;
        }

        @Override
        public void extend(long bytes) throws IOException {
            VolumeStore.extend(file, bytes);
        }
    }
}
