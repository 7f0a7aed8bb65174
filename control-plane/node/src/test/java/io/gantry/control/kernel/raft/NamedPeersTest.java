package io.gantry.control.kernel.raft;

import static io.gantry.control.kernel.raft.MembershipTest.write;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.RaftConfig.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.util.NetUtils.StaticResolution;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Members with host names and the same port, as in containers. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class NamedPeersTest {
    /** The JVM rejects this host without a DNS query. */
    private static final String UNRESOLVABLE = "[";

    @TempDir
    Path directory;

    private final int port = TestPorts.reserve();

    @Test
    void membersReconnectWhileTheirNamesDoNotResolve() throws Exception {
        try (var nodes = named(3)) {
            startAll(nodes, 3);
            nodes.numbers().forEach(number -> StaticResolution.put(host(number), UNRESOLVABLE));

            nodes.crash(nodes.leader());
            write(nodes.node(nodes.follower()), "after the failover");
        }
    }

    @Test
    void aNodeAtAnotherMembersAddressCountsOnce() throws Exception {
        try (var nodes = named(5)) {
            startAll(nodes, 5);
            int leader = nodes.leader();
            List<Integer> followers =
                    nodes.numbers().stream().filter(n -> n != leader).toList();
            List<Integer> lost = followers.subList(1, 4);
            lost.forEach(number -> StaticResolution.put(host(number), ip(followers.getFirst())));
            lost.forEach(nodes::crash);

            assertThatThrownBy(() -> write(nodes.node(leader), "by two of five"))
                    .hasCauseInstanceOf(LogUnavailable.class);

            StaticResolution.put(host(lost.getFirst()), ip(lost.getFirst()));
            start(nodes, lost.getFirst());
            write(nodes.node(nodes.leader()), "by three of five");
        }
    }

    private Nodes named(int count) {
        IntStream.rangeClosed(1, count).forEach(n -> StaticResolution.put(host(n), ip(n)));
        List<Peer> peers = IntStream.rangeClosed(1, count)
                .mapToObj(n -> new Peer("n" + n, host(n), port))
                .toList();
        return new Nodes(directory, count, peers, Limits.USUAL);
    }

    private static void startAll(Nodes nodes, int count) throws Exception {
        for (int number = 1; number <= count; number++) {
            start(nodes, number);
        }
        write(nodes.node(nodes.leader()), "first");
        MembershipTest.assertSame(nodes.running());
    }

    private static void start(Nodes nodes, int number) throws IOException {
        nodes.listenOn(ip(number));
        nodes.start(number);
    }

    private String host(int number) {
        return "n%d-%d.test".formatted(number, port);
    }

    private static String ip(int number) {
        return "127.0.0." + number;
    }
}
