package io.gantry.worker.volume;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.worker.runtime.Executables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/** Checks that a worker can keep its volumes in its Ceph pool. */
public final class CephChecks {

    /** An address for documentation, which no client has. */
    private static final String UNUSED_ADDRESS = "192.0.2.0:0/1";

    private static final int MIN_REPLICAS = 3;

    /** Each entry in the blocklist changes Ceph's map of OSDs, so a process tries it only until it has worked. */
    private static final Set<CephSettings> MAY_BLOCKLIST = ConcurrentHashMap.newKeySet();

    private CephChecks() {}

    public static List<Finding> run(CephSettings settings) {
        var findings = new ArrayList<Finding>();
        try {
            Ceph ceph = Ceph.of(settings);
            checkTools(findings);
            if (Executables.find("rbd") != null) {
                checkPool(ceph, findings);
            }
        } catch (IOException failure) {
            findings.add(HostCheck.CEPH.error(
                    "the worker cannot use the pool %s: %s".formatted(settings.pool(), failure.getMessage()),
                    "correct ceph-config, ceph-pool and the rights of the key, or start Ceph"));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        return findings;
    }

    private static String rightsRemedy(Ceph ceph) {
        return "give the key its rights with \"ceph auth caps client.%s mon 'profile rbd' osd 'profile rbd pool=%s'\""
                .formatted(ceph.user(), ceph.settings().pool());
    }

    private static void checkTools(List<Finding> findings) throws IOException, InterruptedException {
        if (Executables.find("rbd") == null || Executables.find("ceph") == null) {
            findings.add(HostCheck.CEPH.error(
                    "volumes in Ceph need the programs rbd and ceph", "install the package ceph-common"));
        }
        RbdMapper mapper = RbdMapper.detect();
        if (mapper == null) {
            findings.add(HostCheck.CEPH.error(
                    "nothing on this machine can attach an RBD image",
                    "install the kernel module rbd, or the package rbd-nbd"));
        } else if (mapper == RbdMapper.FUSE) {
            findings.add(HostCheck.CEPH.warning(
                    "volumes are attached with rbd-fuse, which is slow and frees no space in Ceph",
                    "install the kernel module rbd, or the package rbd-nbd"));
        }
    }

    private static void checkPool(Ceph ceph, List<Finding> findings) throws IOException, InterruptedException {
        CephSettings settings = ceph.settings();
        // This comes first because rbd, unlike ceph, names a line that it cannot parse.
        ceph.rbd("ls", settings.pool());
        String fsid = ceph.query("ceph", "fsid").path("fsid").asString("");
        if (!fsid.equals(ceph.fsid())) {
            findings.add(HostCheck.CEPH.error(
                    "the monitors belong to the cluster %s, but ceph-config names %s".formatted(fsid, ceph.fsid()),
                    "correct the file"));
        }
        JsonNode pool = ceph.query("ceph", "osd", "pool", "get", settings.pool(), "all");
        if (pool.path("size").asInt(0) < MIN_REPLICAS || pool.path("min_size").asInt(0) < 2) {
            findings.add(HostCheck.CEPH.warning(
                    "the pool %s keeps %d replicas and accepts writes with %d, so the loss of one disk can lose or stall a volume"
                            .formatted(
                                    settings.pool(),
                                    pool.path("size").asInt(0),
                                    pool.path("min_size").asInt(0)),
                    "run \"ceph osd pool set %1$s size 3\" and \"ceph osd pool set %1$s min_size 2\""
                            .formatted(settings.pool())));
        }
        if (!MAY_BLOCKLIST.contains(settings)) {
            checkRights(ceph, findings);
        }
    }

    private static void checkRights(Ceph ceph, List<Finding> findings) throws IOException, InterruptedException {
        String image = ceph.spec("gantry-doctor-" + UUID.randomUUID());
        ceph.rbd("create", "--size=1M", image);
        ceph.remove("rm", "--no-progress", image);
        try {
            ceph.blocklist(UNUSED_ADDRESS, 1);
            MAY_BLOCKLIST.add(ceph.settings());
        } catch (VolumeException denied) {
            findings.add(HostCheck.CEPH.error(
                    "client.%s cannot blocklist, so no volume can leave a lost worker: %s"
                            .formatted(ceph.user(), denied.getMessage()),
                    rightsRemedy(ceph)));
        }
    }
}
