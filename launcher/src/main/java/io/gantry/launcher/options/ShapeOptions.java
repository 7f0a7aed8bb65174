package io.gantry.launcher.options;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.FullRestart;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Installation.ContainerEngineKind;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.sample.SampleImage;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What a new installation looks like; the present one only has to agree. */
public final class ShapeOptions {

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "first port; each process takes a block of ten (default: 8700)")
    private @Nullable Integer port;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "control plane nodes, an odd number up to 7 (default: 3)")
    private @Nullable Integer nodes;

    @Option(names = "--workers", paramLabel = "N", description = "workers, up to 50 (default: 2)")
    private @Nullable Integer workers;

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description = "docker (also Podman), process, or auto: docker if it is available (default: auto)")
    private String engine = "auto";

    /**
     * The present installation, or a new one that is saved.
     *
     * @param withSample whether a new one is to run the sample, for which Docker alone will not do
     */
    public Installation installation(Layout layout, boolean withSample) {
        if (Installation.exists(layout)) {
            return agreed(Installation.open(layout));
        }
        var made = new Installation(
                layout,
                inRange("--port", port, Installation.DEFAULT_PORT, 1, 65_000),
                inRange("--nodes", nodes, 3, 1, 7),
                inRange("--workers", workers, 2, 0, 50),
                chosenEngine(withSample));
        if (made.nodes() % 2 == 0) {
            throw new Failure("--nodes must be odd: an even one tolerates no more failures than one less.");
        }
        Supervisor.checkPorts(made.members());
        made.save();
        createAuthority(made);
        return made;
    }

    /** It issues the certificates that stacks request. The API stays without TLS. */
    private static void createAuthority(Installation installation) {
        var authority = CertificateAuthority.generate(Instant.now());
        try {
            for (LocalProcess node : installation.controlPlane()) {
                Path data = installation.layout().data(node);
                PrivateDirectory.ensure(data);
                TlsFiles.in(data).write(authority);
            }
        } catch (IOException failed) {
            throw new Failure("The certificate authority cannot be stored: " + failed.getMessage(), failed);
        }
    }

    private Installation agreed(Installation present) {
        boolean agrees = (port == null || port == present.port())
                && (nodes == null || nodes == present.nodes())
                && (workers == null || workers == present.workers())
                && (engine.equals("auto") || engine.equals(present.engineName()));
        if (!agrees) {
            throw new Failure("""
                    %s holds %d nodes and %d workers from port %d on, engine %s.
                    To change that, remove it first: gantry down --wipe""".formatted(
                    present.layout().home(), present.nodes(), present.workers(), present.port(), present.engineName()));
        }
        // First, because a worker that is too old would not start with the new settings.
        FullRestart.requireNotNeeded(new Session(present, new Supervisor(present.layout(), Distribution.own())));
        // Written again, as a newer program may have more to say in them.
        present.save();
        return present;
    }

    private ContainerEngineKind chosenEngine(boolean withSample) {
        return switch (engine.toLowerCase(Locale.ROOT)) {
            case "docker" -> ContainerEngineKind.DOCKER;
            case "process" -> ContainerEngineKind.PROCESS;
            case "auto" -> {
                if (!ContainerEngine.answers()) {
                    yield ContainerEngineKind.PROCESS;
                }
                if (withSample && SampleImage.busybox() == null) {
                    System.err.println(SampleImage.NO_BUSYBOX + " Processes will do for now.");
                    yield ContainerEngineKind.PROCESS;
                }
                yield ContainerEngineKind.DOCKER;
            }
            default -> throw new Failure("--engine must be docker, process or auto.");
        };
    }

    private static int inRange(String option, @Nullable Integer value, int fallback, int min, int max) {
        if (value == null) {
            return fallback;
        }
        if (value < min || value > max) {
            throw new Failure("%s must be from %d to %d.".formatted(option, min, max));
        }
        return value;
    }
}
