package io.gantry.control.status;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How many copies the embedded store has of the blobs that are needed.
 *
 * @param singleCopy the blobs that only one answering node has
 * @param unavailable the blobs that no answering node has
 * @param toCopy for each answering node, the blobs that it lacks and another has
 * @param silent the nodes that did not list their blobs
 * @param safeToLoseNode whether every blob and the quorum would survive the loss of any answering node
 */
record Redundancy(
        int blobs,
        int singleCopy,
        int unavailable,
        SortedMap<String, Integer> toCopy,
        List<String> silent,
        boolean safeToLoseNode) {
    /** Collects which nodes have each blob, as one bit for each node. */
    static final class Counter {
        private final List<String> nodes;
        private final Map<String, Integer> holders = new HashMap<>();

        Counter(List<String> nodes, Stream<String> needed) {
            this.nodes = List.copyOf(nodes);
            needed.forEach(id -> holders.put(id, 0));
        }

        /** Ignores a blob that is not needed, and a node that has joined meanwhile. */
        void add(String node, String blob) {
            holders.computeIfPresent(blob, (_, bits) -> bits | bit(node));
        }

        private int bit(String node) {
            int index = nodes.indexOf(node);
            return index < 0 ? 0 : 1 << index;
        }

        Redundancy result(List<String> silent) {
            List<String> answering =
                    nodes.stream().filter(node -> !silent.contains(node)).toList();
            int mask = answering.stream().mapToInt(this::bit).sum();
            var toCopy = new TreeMap<String, Integer>();
            for (String node : answering) {
                int own = bit(node);
                toCopy.put(node, count(bits -> (bits & own) == 0 && (bits & mask) != 0));
            }
            int singleCopy = count(bits -> Integer.bitCount(bits & mask) == 1);
            int unavailable = count(bits -> (bits & mask) == 0);
            // What no member has is lost already.
            boolean safe = singleCopy == 0
                    && (unavailable == 0 || silent.isEmpty())
                    && answering.size() - 1 > nodes.size() / 2;
            return new Redundancy(holders.size(), singleCopy, unavailable, toCopy, silent, safe);
        }

        private int count(Predicate<Integer> test) {
            return (int) holders.values().stream().filter(test).count();
        }
    }
}
