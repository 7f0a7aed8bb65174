package io.gantry.control.services.engines.core;

import io.gantry.common.model.ManagedTasks;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;

/** The programs that Gantry runs for its services: those that hold data, and the runtimes of functions. */
public enum Engine {
    /** The tag names the distribution, because another C library may sort indexes differently. */
    POSTGRES("postgres", 5432, "postgres:%s-bookworm", "17 13 14 15 16 18"),
    MARIADB("mysql", 3306, "mariadb:%s", "10.11 10.6 11.4 11.8"),
    MYSQL("mysql", 3306, "mysql:%s", "8.4 8.0"),
    VALKEY("valkey", 6379, "valkey/valkey:%s", "9"),
    NODEJS("public.ecr.aws/lambda/nodejs:%s", "24 22 20 18 16"),
    JAVA("public.ecr.aws/lambda/java:%s", "21 25 17 11 8.al2"),
    PYTHON("public.ecr.aws/lambda/python:%s", "3.13 3.14 3.12 3.11 3.10 3.9 3.8"),
    RUBY("public.ecr.aws/lambda/ruby:%s", "3.4 3.3 3.2"),
    DOTNET("public.ecr.aws/lambda/dotnet:%s", "8 10"),
    PROVIDED("public.ecr.aws/lambda/provided:%s", "al2023 al2");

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

    /** A program that needs no supervisor. */
    Engine(String image, String versions) {
        this("", 0, image, versions);
    }

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public int defaultPort() {
        return port;
    }

    /** The major versions; the first is the default. A runtime also has those that the SDK's model lists. */
    public List<String> versions() {
        return Stream.concat(
                        declaredVersions().stream(),
                        Runtimes.all().filter(each -> each.engine() == this).map(Version::major))
                .distinct()
                .toList();
    }

    private List<String> declaredVersions() {
        return List.of(versions.split(" "));
    }

    /** The major version of one such as {@code 16.4}; null if it has no image. */
    public @Nullable String majorOf(String version) {
        return versions().stream()
                .filter(major -> (version + '.').startsWith(major + '.'))
                .max(Comparator.comparingInt(String::length))
                .orElse(null);
    }

    /** One major version of an engine. */
    public record Version(Engine engine, String major) {
        /** Reads {@code ENGINE} or {@code ENGINE:VERSION}, or throws an {@link IllegalArgumentException}. */
        public static Version parse(String text) {
            String[] parts = text.strip().split(":", 2);
            Engine engine = Stream.of(values())
                    .filter(each -> each.id().equalsIgnoreCase(parts[0]))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("'%s' is not one of %s"
                            .formatted(
                                    parts[0],
                                    Stream.of(values()).map(Engine::id).toList())));
            String major = parts.length == 1 ? engine.versions().getFirst() : engine.majorOf(parts[1]);
            if (major == null) {
                throw new IllegalArgumentException(
                        "the versions of %s are %s".formatted(engine.id(), new TreeSet<>(engine.versions())));
            }
            return new Version(engine, major);
        }

        public String officialImage() {
            return engine.image.formatted(major);
        }

        /**
         * A container with the operator's image, or else the one that its worker has built, or else the official one.
         */
        public ContainerDefinition.Builder container(@Nullable String chosen, Map<String, String> variables) {
            var all = new TreeMap<>(variables);
            if (chosen == null) {
                all.put(ManagedTasks.LOCAL_IMAGE, localImage());
            }
            return ContainerDefinition.builder()
                    .name(engine.id())
                    .image(chosen == null ? officialImage() : chosen)
                    .versionConsistency("disabled")
                    .environment(all.entrySet().stream()
                            .map(each -> KeyValuePair.builder()
                                    .name(each.getKey())
                                    .value(each.getValue())
                                    .build())
                            .toList());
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
