package io.gantry.launcher.host;

import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Member.Kind;
import io.gantry.launcher.local.Tool;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.docker.RegistryTrust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes, prints and undoes the changes outside of Gantry's own files: firewall rules and the
 * engines' trust. Below a root other than {@code /}, it only writes files.
 */
record HostChanges(HostFiles files, Progress progress) {

    void trust(List<URI> nodes) throws IOException {
        new RegistryTrust(files.root())
                .install(nodes, files.authority())
                .forEach(file -> progress.done("wrote " + file));
    }

    void removeTrust() throws IOException {
        new RegistryTrust(files.root()).remove().forEach(file -> progress.done("deleted " + file));
    }

    void admit(Kind kind, List<Opening> openings) throws IOException {
        if (hasTool("ufw")) {
            ufw().admit(name(kind), openings);
        }
        if (Files.isDirectory(firewalld().directory()) && firewalld().admit(name(kind), openings)) {
            reloadFirewalld();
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
                arguments ->
                        Tool.run("", Stream.concat(Stream.of("ufw"), arguments.stream()).toList()),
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
