package io.gantry.common.config;

import java.io.IOException;

/** A file's content cannot be used. The message names the file and the cause, but no value. */
public final class MalformedTextException extends IOException {
    MalformedTextException(String source, String cause) {
        super(source + ' ' + cause);
    }
}
