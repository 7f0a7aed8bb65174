package io.gantry.bench;

import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.RaftConfig.Peer;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.state.AccountSetting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One process of {@link RaftBench}: a node of the replicated log, and those who use it there. */
final class RaftMember {
    private final RaftNode node;
    private final NodeTls tls;

    private RaftMember(RaftNode node, NodeTls tls) {
        this.tls = tls;
        this.node = node;
    }

    /** Arguments: directory, id, and the port of the first node. */
    public static void main(String[] arguments) throws Exception {
        var config = RaftConfig.of(arguments[1], peers(Integer.parseInt(arguments[2])), Path.of(arguments[0]));
        NodeTls tls = new NodeTls(config.id(), List.of("127.0.0.1"), config.clock())
                .load(TlsFiles.in(config.dataDirectory()));
        try (RaftNode node = RaftNode.start(config, ApplyListener.NOBODY, tls)) {
            Child.serve(new RaftMember(node, tls)::answer);
        }
    }

    /** Nodes of a group on ports in a row. */
    static List<Peer> peers(int firstPort) {
        return IntStream.range(0, RaftGroup.NODES)
                .mapToObj(i -> new Peer("n" + i, "127.0.0.1", firstPort + i))
                .toList();
    }

    private String answer(List<String> words) throws Exception {
        return switch (words.getFirst()) {
            case "leads" -> String.valueOf(node.role().leading());
            case "writes" -> load(words, () -> write().get()).print();
            case "bursts" -> load(words, this::burst).times(RaftBench.BURST).print();
            case "reads" -> load(words, this::read).print();
            case "tls" -> tls.mode().name();
            case "gap" -> String.valueOf(writeGapMillis());
            default -> throw new IllegalArgumentException(words.toString());
        };
    }

    /** Lets so many callers work for so long, as the line says. */
    static Measured load(List<String> words, Load.Call call) throws Exception {
        Duration time = Duration.ofMillis(Long.parseLong(words.get(2)));
        return Load.run(Integer.parseInt(words.get(1)), time, call);
    }

    /** Writes until another node leads, and returns the longest time that one write took. */
    private double writeGapMillis() throws Exception {
        write().get();
        String first = node.role().leader();
        long longest = 0;
        boolean replaced = false;
        while (!replaced) {
            String leader = node.role().leader();
            replaced = !leader.isEmpty() && !leader.equals(first);
            long began = System.nanoTime();
            write().get();
            longest = Math.max(longest, System.nanoTime() - began);
        }
        return longest / 1e6;
    }

    private void burst() throws Exception {
        for (Future<?> each :
                Stream.generate(this::write).limit(RaftBench.BURST).toList()) {
            each.get();
        }
    }

    private Future<?> write() {
        int number = ThreadLocalRandom.current().nextInt(RaftBench.KEYS);
        var key = new AccountSetting.Key("benchmark", RaftBench.key(number));
        return node.submit(new ClusterCommand.PutAccountSetting(new AccountSetting(key, RaftBench.VALUE)));
    }

    private void read() throws Exception {
        node.catchUp().get();
    }
}
