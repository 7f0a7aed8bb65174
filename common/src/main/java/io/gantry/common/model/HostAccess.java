package io.gantry.common.model;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The kinds of access to its machine that a worker can forbid to tasks. */
public enum HostAccess {
    PRIVILEGED("privileged containers"),
    HOST_MOUNTS("host mounts"),
    HOST_NETWORK("the host network"),
    HOST_PROCESSES("host processes");

    private static final Set<String> FILE_SYSTEMS = Set.of("tmpfs", "nfs", "nfs4", "cifs");
    private static final Set<String> RESTRICTING_OPTIONS =
            Set.of("no-new-privileges", "no-new-privileges:true", "no-new-privileges=true");

    private final String description;

    HostAccess(String description) {
        this.description = description;
    }

    /** The worker's setting as its file spells it, such as {@code allow-host-mounts}. */
    public String setting() {
        return "allow-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The attribute that a worker registers as {@code false} when it forbids this. */
    public String attribute() {
        return "gantry." + setting();
    }

    /** What placement requires for a task that needs this. A missing attribute meets it. */
    public String requirement() {
        return attribute() + "=true";
    }

    /** Completes a sentence about a worker that forbids this. */
    public String prohibition() {
        return "forbids %s (%s: false)".formatted(description, setting());
    }

    /** Whether a security option can weaken a container's confinement. */
    public static boolean isPrivilegedOption(String securityOption) {
        return !RESTRICTING_OPTIONS.contains(securityOption);
    }

    /**
     * Whether a volume's driver options can reach the machine's files. The local driver passes them to mount(2), so
     * only memory and network file systems are safe; what the options of other drivers do is unknown.
     */
    public static boolean isHostMount(@Nullable String driver, Map<String, String> options) {
        if (options.isEmpty()) {
            return false;
        }
        boolean local = driver == null || driver.isEmpty() || driver.equals("local");
        return !local
                || !Set.of("type", "device", "o").containsAll(options.keySet())
                || !FILE_SYSTEMS.contains(options.getOrDefault("type", ""))
                || options.getOrDefault("o", "").contains("bind");
    }
}
