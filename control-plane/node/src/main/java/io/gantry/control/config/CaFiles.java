package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.common.http.CaBundle;
import java.io.IOException;

/** Reads a setting that names a file of certificate authorities. */
final class CaFiles {
    private CaFiles() {}

    static CaBundle read(Settings settings, String name) {
        try {
            return CaBundle.read(settings.raw(name) == null ? null : settings.path(name));
        } catch (IOException unreadable) {
            settings.refuse(name, String.valueOf(unreadable.getMessage()));
            return CaBundle.NONE;
        }
    }
}
