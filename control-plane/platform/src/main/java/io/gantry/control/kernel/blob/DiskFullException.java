package io.gantry.control.kernel.blob;

import java.io.IOException;

/** The embedded store has no room for a blob. */
public final class DiskFullException extends IOException {
    DiskFullException() {
        super("too little free disk space for the object store");
    }
}
