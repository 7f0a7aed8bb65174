package io.gantry.launcher.lifecycle;

import io.gantry.launcher.lifecycle.NodeProbe.Outcome;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.NodeStatus;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.StatusPages;
import io.gantry.launcher.text.Patience;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The answers of an installation's nodes, which are asked in parallel. */
record NodePoll(List<NodeProbe> nodes) {
    /** How long to wait for an election, if a majority of the nodes may be up. */
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(4);

    /** On a busy machine, the first TLS handshakes of this process alone take seconds. */
    private static final Duration FIRST_ANSWER_WAIT = Duration.ofSeconds(12);

    private static final long RETRY_MILLIS = 200;

    static NodePoll local(Session session) {
        return await(
                session.pages(),
                session.installation().controlPlane().stream()
                        .<Supplier<NodeProbe>>map(node -> () -> probe(session, node))
                        .toList());
    }

    private static NodeProbe probe(Session session, LocalProcess node) {
        return session.supervisor().find(node) == null
                ? NodeProbe.stopped(node.name(), node.url())
                : NodeProbe.ask(session.pages(), node.name(), node.url());
    }

    /** Unless one of the endpoints serves, also asks the other members that they name. */
    static NodePoll remote(StatusPages pages, List<URI> endpoints) {
        return await(
                pages,
                endpoints.stream()
                        .<Supplier<NodeProbe>>map(url -> () -> NodeProbe.ask(pages, null, url))
                        .toList());
    }

    private static NodePoll await(StatusPages pages, List<Supplier<NodeProbe>> probes) {
        long deadline = System.nanoTime() + FIRST_ANSWER_WAIT.toNanos();
        boolean answered = false;
        while (true) {
            var poll = new NodePoll(inParallel(probes));
            poll = poll.hasQuorum() ? poll : poll.withOtherMembers(pages);
            long maybeUp =
                    poll.nodes.stream().filter(n -> n.outcome() != Outcome.DOWN).count();
            if (!answered && poll.reachable() > 0) {
                answered = true;
                deadline = System.nanoTime() + ELECTION_WAIT.toNanos();
            }
            if (poll.hasQuorum() || maybeUp < poll.majority() || System.nanoTime() - deadline > 0) {
                return poll;
            }
            Patience.rest(RETRY_MILLIS);
        }
    }

    private static List<NodeProbe> inParallel(List<Supplier<NodeProbe>> probes) {
        List<CompletableFuture<NodeProbe>> running = probes.stream()
                .map(each -> CompletableFuture.supplyAsync(each, Thread::startVirtualThread))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    private NodePoll withOtherMembers(StatusPages pages) {
        var all = new ArrayList<>(nodes);
        var others = new ArrayList<Supplier<NodeProbe>>();
        members().forEach((name, url) -> {
            all.replaceAll(node -> node.name() == null && isAt(node, url) ? node.named(name) : node);
            if (all.stream().noneMatch(node -> name.equals(node.name()))) {
                others.add(() -> NodeProbe.ask(pages, name, url));
            }
        });
        all.addAll(inParallel(others));
        all.sort(Comparator.comparing(NodeProbe::name, Comparator.nullsLast(Comparator.naturalOrder())));
        return new NodePoll(List.copyOf(all));
    }

    private static boolean isAt(NodeProbe node, URI url) {
        return Objects.equals(node.url().getAuthority(), url.getAuthority());
    }

    /** The members by name, with the scheme of the node that names them. */
    private Map<String, URI> members() {
        var members = new TreeMap<String, URI>();
        for (NodeProbe node : nodes) {
            NodeStatus status = node.status();
            if (status == null || status.members() == null) {
                continue;
            }
            for (String member : status.members()) {
                int equals = member.indexOf('=');
                members.putIfAbsent(
                        member.substring(0, equals),
                        URI.create(node.url().getScheme() + "://" + member.substring(equals + 1)));
            }
        }
        return members;
    }

    /** The number of members, or of addresses if no node has named the members. */
    int size() {
        return members().isEmpty() ? nodes.size() : members().size();
    }

    int majority() {
        return size() / 2 + 1;
    }

    long reachable() {
        return nodes.stream().filter(NodeProbe::isReachable).count();
    }

    boolean isReachable(String name) {
        return nodes.stream().anyMatch(node -> name.equals(node.name()) && node.isReachable());
    }

    boolean hasQuorum() {
        return !serving().isEmpty();
    }

    /** The nodes that answer API calls without delay. */
    List<URI> serving() {
        return nodes.stream()
                .filter(node -> node.outcome() == Outcome.SERVING)
                .map(NodeProbe::url)
                .toList();
    }

    @Nullable NodeStatus status(String name) {
        return nodes.stream()
                .filter(node -> name.equals(node.name()) && node.status() != null)
                .findFirst()
                .map(NodeProbe::status)
                .orElse(null);
    }

    /** The pages of the nodes that sent one. */
    List<NodeStatus> statuses() {
        return nodes.stream().map(NodeProbe::status).filter(Objects::nonNull).toList();
    }
}
