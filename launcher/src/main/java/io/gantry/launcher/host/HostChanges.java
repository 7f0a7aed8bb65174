package io.gantry.launcher.host;

import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.Tool;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.docker.image.RegistryTrust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes, prints and undoes the changes outside of Gantry's own files: firewall rules, and the engines' start and trust.
 * Below a root other than {@code /}, it only writes files.
 */
record HostChanges(HostFiles files, Progress progress) {
    private static final List<String> ENGINE_UNITS = List.of("docker.service", "podman.socket");

    void trust(List<URI> nodes) throws IOException {
        new RegistryTrust(files.root())
                .install(nodes, files.authority())
                .forEach(file -> progress.done("wrote " + file));
    }

    void removeTrust() throws IOException {
        new RegistryTrust(files.root()).remove().forEach(file -> progress.done("deleted " + file));
    }

    /** Starts an installed engine, now and with the worker. Podman's socket is off by default. */
    void startEngine() throws IOException {
        String unit = ENGINE_UNITS.stream()
                .filter(each -> systemctl("is-active", each))
                .findFirst()
                .orElse(null);
        if (unit == null && !ContainerEngine.answers()) {
            unit = ENGINE_UNITS.stream()
                    .filter(each -> systemctl("start", each))
                    .findFirst()
                    .orElse(null);
            if (unit != null) {
                progress.done("ran systemctl start " + unit);
            }
        }
        if (unit != null && !systemctl("is-enabled", unit) && !Files.exists(engineDropIn())) {
            HostFiles.write(engineDropIn(), "[Unit]\nWants=" + unit + '\n', HostFiles.PUBLIC);
            progress.done("wrote " + engineDropIn());
        }
    }

    private static boolean systemctl(String command, String unit) {
        return Tool.succeeds(List.of(), "systemctl", command, unit);
    }

    void removeEngine() throws IOException {
        if (Files.deleteIfExists(engineDropIn())) {
            progress.done("deleted " + engineDropIn());
        }
    }

    private Path engineDropIn() {
        return files.root().resolve("etc/systemd/system/gantry-worker.service.d/engine.conf");
    }

    void admit(Kind kind, List<Opening> openings) throws IOException {
        if (hasTool("ufw")) {
            ufw().admit(name(kind), openings);
        }
        if (Files.isDirectory(firewalld().directory())) {
            firewalld().admit(name(kind), openings, this::reloadFirewalld);
        }
    }

    void removeRules(Kind kind) throws IOException {
        if (hasTool("ufw")) {
            ufw().remove(name(kind));
        }
        if (firewalld().remove(name(kind))) {
            reloadFirewalld();
        }
    }

    /** A policy of firewalld has a name of at most 18 characters. */
    private static String name(Kind kind) {
        return kind == Kind.WORKER ? "gantry-worker" : "gantry-node";
    }

    private boolean hasTool(String name) {
        return files.root().getNameCount() == 0 && Tool.exists(name);
    }

    private Ufw ufw() {
        return new Ufw(
                arguments -> Tool.run(
                        "", Stream.concat(Stream.of("ufw"), arguments.stream()).toList()),
                progress);
    }

    private Firewalld firewalld() {
        return new Firewalld(files.root().resolve("etc/firewalld"), progress);
    }

    private void reloadFirewalld() {
        if (hasTool("firewall-cmd") && Tool.succeeds(List.of(), "firewall-cmd", "--state")) {
            Tool.run("", List.of("firewall-cmd", "--reload"));
            progress.done("ran firewall-cmd --reload");
        }
    }
}
