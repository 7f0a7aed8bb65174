package io.gantry.launcher.backup;

import io.gantry.control.admin.backup.StoredItems;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.state.State;
import io.gantry.launcher.text.TerminalText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The items of a state whose blobs no surviving embedded store has.
 *
 * @param blobs the directory of the recovered node's store
 * @param elsewhere the files that it lacks and another node's directory has
 */
record LostDataReport(Path blobs, List<StoredItem> items, Set<Path> elsewhere) {
    static LostDataReport of(State state, ControlPlaneConfig node, List<Path> otherDataDirectories) {
        Path blobs = blobsIn(node.dataDirectory());
        var elsewhere = new HashSet<Path>();
        Predicate<String> isPresent = id -> {
            if (node.storage().s3() != null || Files.exists(blobs.resolve(id))) {
                return true;
            }
            Optional<Path> copy = otherDataDirectories.stream()
                    .map(each -> blobsIn(each).resolve(id))
                    .filter(Files::exists)
                    .findFirst();
            copy.ifPresent(elsewhere::add);
            return copy.isPresent();
        };
        return new LostDataReport(
                blobs, StoredItems.incomplete(state, isPresent).toList(), elsewhere);
    }

    private static Path blobsIn(Path dataDirectory) {
        return dataDirectory.resolve("blobs");
    }

    void print(PrintStream out) {
        if (items.isEmpty()) {
            out.printf("%nOf the images, objects and log segments that this node knows, none lacks its data.%n");
            return;
        }
        out.printf("%nOnly the lost nodes had the data of these. Reading them will fail.%n");
        items.stream()
                .collect(Collectors.groupingBy(
                        StoredItem::kind,
                        LinkedHashMap::new,
                        Collectors.mapping(StoredItem::name, Collectors.toList())))
                .forEach((kind, names) -> {
                    out.printf("  %s (%s):%n", kind.label(), kind.remedy());
                    names.stream().distinct().forEach(name -> out.println("    " + TerminalText.line(name)));
                });
        out.printf(
                "If another node's disk can be read, copy the files of its directory \"blobs\" to %s and give them to the node's user, best before you start this node.%n",
                blobs);
    }

    void copyFromOtherNodes(PrintStream out) throws IOException {
        if (!elsewhere.isEmpty()) {
            var store = new DirectoryBlobStore(blobs, 0);
            for (Path file : elsewhere) {
                store.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
            out.printf("Copied %d files of images, objects and log segments from the other nodes.%n", elsewhere.size());
        }
    }
}
