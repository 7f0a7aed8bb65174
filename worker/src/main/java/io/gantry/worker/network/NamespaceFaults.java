package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Starts and stops faults in the network namespace of one task. Their only state is in that namespace: it outlives this
 * process and ends with the task. All methods block.
 */
public final class NamespaceFaults {
    private final Shell shell;

    public NamespaceFaults(Path namespace) {
        shell = new Shell(namespace);
    }

    /** The names of the faults that were started and not stopped. */
    public Set<String> running() throws IOException {
        return shell.run("", "nft", "list", "tables")
                .lines()
                .filter(line -> line.startsWith(FaultRules.TABLE_PREFIX))
                .map(line -> line.substring(FaultRules.TABLE_PREFIX.length()))
                .collect(Collectors.toUnmodifiableSet());
    }

    public void start(Blackhole fault) throws IOException {
        nft(FaultRules.nftables(fault));
    }

    /** Starts a blackhole that the kernel ends after its lifetime. It takes the id of an {@link Impairment}. */
    public void start(int id, Blackhole fault, Duration lifetime) throws IOException {
        nft(FaultRules.nftables(Impairment.name(id), fault, lifetime));
    }

    /** Loses the packets to and from some peers, for a lifetime. It takes the id of an {@link Impairment}. */
    public void isolate(int id, List<IpRange> peers, List<IpRange> exempt, Duration lifetime) throws IOException {
        nft(FaultRules.isolation(new Impairment(id, peers, exempt, 100, Impairment.Effect.loss(100), lifetime)));
    }

    /** Replaces an impairment with the same id. */
    public void start(Impairment fault) throws IOException {
        if (fault.effect().queues()) {
            addClass(fault);
        }
        nft(FaultRules.nftables(fault));
    }

    public void stop(Blackhole fault) throws IOException {
        nft(FaultRules.delete(fault.name()));
    }

    /** Stops the impairment with this id, if there is one. */
    public void stop(int id) throws IOException {
        nft(FaultRules.delete(Impairment.name(id)));
        deleteClass(id);
    }

    private void addClass(Impairment fault) throws IOException {
        try {
            // It fails if another fault has added the root, which stays: it is shared.
            shell.succeeds(FaultRules.ROOT_QDISC + '\n', "tc", "-batch", "-");
            shell.batch("tc", FaultRules.tc(fault));
        } catch (IOException failure) {
            deleteClass(fault.id());
            if (String.valueOf(failure.getMessage()).contains("qdisc kind is unknown")) {
                throw new IOException(
                        fault.effect().delays()
                                ? "the worker's kernel cannot delay packets: it lacks the module sch_netem"
                                : "the worker's kernel cannot limit bandwidth: it lacks the module sch_tbf",
                        failure);
            }
            throw failure;
        }
    }

    private void deleteClass(int id) throws IOException {
        if (Shell.find("tc") != null) {
            shell.succeeds("", "tc", "class", "del", "dev", "eth0", "classid", FaultRules.classId(id));
        }
    }

    private void nft(String script) throws IOException {
        shell.run(script, "nft", "-f", "-");
    }
}
