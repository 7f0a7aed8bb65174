package io.gantry.launcher.local;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Membership;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Nodes that come to the installation of this machine, or leave it, with their processes. */
public final class LocalRaftMembers {
    private static final Duration END = Duration.ofSeconds(20);

    private final Layout layout;
    private final Progress progress;

    public LocalRaftMembers(Layout layout, Progress progress) {
        this.layout = layout;
        this.progress = progress;
    }

    public void add(String id) {
        Exclusive.run(layout, () -> {
            var session = Session.open(layout);
            LocalProcess node = start(session, id);
            attempt(session, node, membership -> membership.add(id, address(node)));
            save(session, session.installation().with(id));
        });
    }

    public void remove(String id, boolean force) {
        Exclusive.run(layout, () -> {
            var session = Session.open(layout);
            LocalProcess node = session.installation().member(id);
            var membership = new Membership(session.remote(), progress);
            // An interrupted change can leave a node here that is not a member.
            boolean leftover = session.installation().names().contains(id) && !membership.includes(id);
            if (leftover) {
                progress.done(id + " is not a member");
            } else {
                membership.remove(id, force);
            }
            save(session, session.installation().without(id));
            end(session, node, force || leftover);
        });
    }

    public void replace(String old, String id, boolean force) {
        Exclusive.run(layout, () -> {
            var session = Session.open(layout);
            LocalProcess leaving = session.installation().member(old);
            LocalProcess node = start(session, id);
            attempt(session, node, membership -> membership.replace(old, id, address(node), force));
            save(session, session.installation().with(id).without(old));
            end(session, leaving, force);
        });
    }

    private void save(Session session, Installation changed) {
        changed.save();
        WorkerEndpoints.follow(changed, session.supervisor(), progress);
    }

    /** After a failure, deletes the new node unless it may be a member or become one. */
    private void attempt(Session session, LocalProcess node, Consumer<Membership> change) {
        var membership = new Membership(session.remote(), progress);
        try {
            change.accept(membership);
        } catch (ApiClient.RefusedException | Failure failed) {
            if (mayBeMember(membership, node)) {
                save(session, session.installation().with(node.name()));
                progress.done(node.name()
                        + " may be a member by now and goes on; run \"gantry members remove\""
                        + " for a node that \"gantry members list\" does not show");
            } else {
                stop(session, node);
            }
            throw failed;
        }
    }

    private static boolean mayBeMember(Membership membership, LocalProcess node) {
        try {
            return membership.includes(node.name());
        } catch (ApiClient.RefusedException | Failure noLeader) {
            return true;
        }
    }

    private void copyTls(LocalProcess from, LocalProcess to) {
        try {
            TlsFiles source = TlsFiles.in(layout.data(from));
            CertificateAuthority authority = source.readAuthority();
            if (authority != null) {
                TlsFiles copy = TlsFiles.in(layout.data(to));
                copy.write(authority);
                copy.write(source.readMode());
            }
        } catch (IOException failed) {
            throw new Failure("The TLS files cannot be copied: " + failed.getMessage(), failed);
        }
    }

    private static String address(LocalProcess node) {
        return LocalProcess.HOST + ':' + node.port();
    }

    private LocalProcess start(Session session, String id) {
        Installation installation = session.installation();
        LocalProcess node = installation.node(id);
        if (installation.names().contains(id) || new Membership(session.remote(), progress).includes(id)) {
            throw new Failure(id + " is a member already.");
        }
        Supervisor.checkPorts(List.of(node));
        installation.saveJoiner(node);
        copyTls(installation.controlPlane().getFirst(), node);
        session.supervisor().start(node);
        if (!session.supervisor().awaitStart(List.of(node), () -> knowsGroup(session, node))) {
            stop(session, node);
            throw new Failure("%s did not find the others and made no progress for %d s; see %s"
                    .formatted(id, StartWait.MAX_STALL.toSeconds(), layout.log(node)));
        }
        progress.done(id + " started, waits to be added");
        return node;
    }

    /** Whether a starting node knows which group it is to be added to. */
    private static boolean knowsGroup(Session session, LocalProcess node) {
        if (session.supervisor().find(node) == null) {
            throw new Failure(session.supervisor().lastWords(node));
        }
        NodeStatus status = session.pages().status(node);
        return status != null && status.applies();
    }

    /** A node that was removed ends by itself, but one that hangs shall not stay. */
    private void end(Session session, LocalProcess node, boolean mayHaveOnlyCopy) {
        ProcessId process = session.supervisor().find(node);
        if (process != null && ended(process)) {
            progress.done(node.name() + " ended by itself");
        }
        if (mayHaveOnlyCopy && Files.exists(layout.data(node))) {
            Path kept = layout.data(node).resolveSibling(node.name() + "-removed-" + System.currentTimeMillis());
            try {
                Files.move(layout.data(node), kept);
            } catch (IOException failed) {
                throw new Failure(
                        "The data of %s cannot be moved aside: %s".formatted(node.name(), failed.getMessage()), failed);
            }
            progress.done("kept its data in " + kept);
        }
        stop(session, node);
    }

    private void stop(Session session, LocalProcess node) {
        ProcessId process = session.supervisor().find(node);
        if (process != null) {
            process.terminate();
            if (!ended(process)) {
                process.kill();
            }
            progress.done(node.name() + " stopped");
        }
        layout.forget(node);
    }

    private static boolean ended(ProcessId process) {
        return Patience.await(END, () -> process.runs() ? null : "ended") != null;
    }
}
