package io.gantry.control.services.engines.core;

import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The programs that hold data. */
public enum Engine {
    /** The tag names the distribution, because another C library may sort indexes differently. */
    POSTGRES("postgres", 5432, "postgres:%s-bookworm", "17 13 14 15 16 18"),
    MARIADB("mysql", 3306, "mariadb:%s", "10.11 10.6 11.4 11.8"),
    MYSQL("mysql", 3306, "mysql:%s", "8.4 8.0"),
    VALKEY("valkey", 6379, "valkey/valkey:%s", "9");

    private final String scriptName;
    private final int port;
    private final String image;
    private final String versions;

    Engine(String scriptName, int port, String image, String versions) {
        this.scriptName = scriptName;
        this.port = port;
        this.image = image;
        this.versions = versions;
    }

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public int defaultPort() {
        return port;
    }

    /** The major versions; the first is the default. */
    public List<String> versions() {
        return List.of(versions.split(" "));
    }

    /** The major version of one such as {@code 16.4}; null if it has no image. */
    public @Nullable String majorOf(String version) {
        return versions().stream()
                .filter(major -> (version + '.').startsWith(major + '.'))
                .findFirst()
                .orElse(null);
    }

    /** One major version of an engine. */
    public record Version(Engine engine, String major) {
        /**
         * Reads {@code ENGINE} or {@code ENGINE:VERSION}, or throws an {@link
         * IllegalArgumentException}.
         */
        public static Version parse(String text) {
            String[] parts = text.strip().split(":", 2);
            Engine engine =
                    Stream.of(values())
                            .filter(each -> each.id().equalsIgnoreCase(parts[0]))
                            .findFirst()
                            .orElseThrow(
                                    () ->
                                            new IllegalArgumentException(
                                                    "'%s' is not postgres, mariadb, mysql or valkey"
                                                            .formatted(parts[0])));
            String major =
                    parts.length == 1 ? engine.versions().getFirst() : engine.majorOf(parts[1]);
            if (major == null) {
                throw new IllegalArgumentException(
                        "the versions of %s are %s"
                                .formatted(engine.id(), new TreeSet<>(engine.versions())));
            }
            return new Version(engine, major);
        }

        public String officialImage() {
            return engine.image.formatted(major);
        }

        /** No registry has this name, so no task can replace the image by a pull. */
        public String localImage() {
            return "gantry.invalid/" + engine.id() + ':' + major;
        }
    }

    public String scriptName() {
        return scriptName;
    }
}
