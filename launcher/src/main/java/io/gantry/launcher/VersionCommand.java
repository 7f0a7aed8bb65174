package io.gantry.launcher;

import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.launcher.options.JsonOption;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;

/** Tells what runs here. */
@Command(name = "version", description = "Print the versions of Gantry and Java.")
final class VersionCommand implements Callable<Integer>, IVersionProvider {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    public Integer call() {
        if (json.print(() -> Version.current())) {
            return 0;
        }
        System.out.println(text());
        return 0;
    }

    @Override
    public String[] getVersion() {
        return new String[] {text()};
    }

    /** The version is null when running from class files. */
    record Version(@Nullable String version, int featureLevel, String java, String os, String arch) {
        static Version current() {
            return new Version(
                    Main.class.getPackage().getImplementationVersion(),
                    Release.OWN.level(),
                    Runtime.version().toString(),
                    System.getProperty("os.name"),
                    System.getProperty("os.arch"));
        }
    }

    private static String text() {
        Version own = Version.current();
        return "gantry %s (feature level %d, Java %s, %s %s)"
                .formatted(
                        Objects.requireNonNullElse(own.version(), "from class files"),
                        own.featureLevel(),
                        own.java(),
                        own.os(),
                        own.arch());
    }
}
