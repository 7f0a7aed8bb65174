package io.gantry.worker.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Creates file systems that Linux 5.10 and later can mount, whatever the defaults of this worker's programs are, since
 * a volume or its snapshot can move to any worker.
 */
final class FileSystems {
    private static final String EXT3_FEATURES =
            "none,has_journal,ext_attr,resize_inode,dir_index,filetype,sparse_super,large_file";
    private static final String EXT4_FEATURES =
            EXT3_FEATURES + ",extent,huge_file,flex_bg,metadata_csum,64bit,dir_nlink,extra_isize";

    /** The features of XFS that need Linux 5.19 (nrext64) or later, each with its option of mkfs.xfs. */
    private static final List<Map.Entry<String, String>> NEWER_XFS_FEATURES = List.of(
            Map.entry("nrext64", "-i"),
            Map.entry("exchange", "-i"),
            Map.entry("parent", "-n"),
            Map.entry("metadir", "-m"));

    private FileSystems() {}

    /** Takes {@code ext3} or {@code ext4}. */
    static void createExt(String type, Path image) throws IOException, InterruptedException {
        // No blocks are reserved for root, and those of a new sparse file are zero already.
        Programs.run(
                "mkfs." + type,
                "-q",
                "-m",
                "0",
                "-E",
                "lazy_journal_init=1",
                "-O",
                type.equals("ext3") ? EXT3_FEATURES : EXT4_FEATURES,
                image);
    }

    static void createXfs(Path device, String... options) throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of(options));
        arguments.add(device.toString());
        arguments.addFirst("-N");
        // If the dry run fails, so does the real one, which reports it.
        String defaults =
                Programs.pipe(Programs.command("mkfs.xfs", arguments.toArray())).output();
        arguments.set(0, "-q");
        arguments.addAll(0, withoutNewerFeatures(defaults));
        Programs.run("mkfs.xfs", arguments.toArray());
    }

    /** The options that disable the newer features in a dry run's output. An older mkfs.xfs would reject the others. */
    static List<String> withoutNewerFeatures(String dryRun) {
        List<String> settings = List.of(dryRun.split("[\\s,]+", -1));
        return NEWER_XFS_FEATURES.stream()
                .filter(feature -> settings.contains(feature.getKey() + "=1"))
                .flatMap(feature -> Stream.of(feature.getValue(), feature.getKey() + "=0"))
                .toList();
    }
}
