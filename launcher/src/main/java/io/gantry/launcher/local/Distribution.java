package io.gantry.launcher.local;

import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.text.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The built program.
 *
 * @param home holds {@code lib} with all jars, {@code jvm} with the options of each process, and the caches that make
 *     processes start faster
 */
public record Distribution(Path home) {
    /** The one that this very process runs from. */
    public static Distribution own() {
        // Classes out of a cache may not know the jar that they came from.
        Path jar = Path.of(System.getProperty("java.class.path"));
        if (!jar.endsWith("lib/gantry.jar")) {
            throw new Failure("Run the packaged program: ./gantry");
        }
        return new Distribution(jar.toAbsolutePath().resolve("../..").normalize());
    }

    /** The program with the libraries that such a process needs. */
    Path jar(Kind kind) {
        return home.resolve(kind == Kind.WORKER ? "lib/gantry-worker.jar" : "lib/gantry.jar");
    }

    Path cache(Kind kind) {
        return home.resolve(kind.command() + ".aot");
    }

    public static Path java() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    /** Runs a process that writes its log to a file. */
    List<String> command(LocalProcess member, Path log) {
        Kind kind = member.kind();
        var command = new ArrayList<String>();
        command.add(java().toString());
        command.add("@" + home.resolve("jvm").resolve(kind.command() + ".args"));
        Path cache = cache(kind);
        // The scripts make the caches from these lists.
        String lists = System.getProperty("gantry.class-lists");
        if (Files.exists(cache)) {
            command.add("-XX:AOTCache=" + cache);
            command.add("-Xlog:aot=off,cds=off");
        } else if (lists != null) {
            command.add("-XX:DumpLoadedClassList=%s/%s-%s.list".formatted(lists, kind.command(), member.name()));
        }
        String extra = System.getenv("GANTRY_JAVA_OPTS");
        if (extra != null && !extra.isBlank()) {
            command.addAll(List.of(extra.strip().split("\\s+")));
        }
        command.add("-Dgantry.log=" + log);
        command.addAll(List.of("-jar", jar(kind).toString(), kind.command()));
        return command;
    }
}
