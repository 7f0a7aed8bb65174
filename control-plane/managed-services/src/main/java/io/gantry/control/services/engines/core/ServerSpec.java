package io.gantry.control.services.engines.core;

import io.gantry.common.model.Resources;
import io.gantry.control.services.ebs.core.VolumeStorage;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.InstanceTypes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a server, which its service derives from its own rows.
 *
 * @param owner the reference of the row that cannot be deleted before the server
 * @param logGroup where its output goes; null for none
 * @param dimensions those of its metrics
 * @param ownerTags the tags of the resource that users see
 * @param nodes those of a cache; null for a database, and for a cache that has only the node 1
 */
public record ServerSpec(
        String id,
        String owner,
        Engine.Version version,
        Intent intent,
        Resources size,
        Storage storage,
        Network network,
        Access access,
        SortedMap<String, String> parameters,
        Recovery recovery,
        @Nullable String logGroup,
        List<List<String>> dimensions,
        Map<String, String> ownerTags,
        @Nullable Nodes nodes) {
    private static final int BURSTABLE_UNITS_PER_VCPU = 128;

    public ServerSpec(
            String id,
            String owner,
            Engine.Version version,
            Intent intent,
            Resources size,
            Storage storage,
            Network network,
            Access access,
            SortedMap<String, String> parameters,
            Recovery recovery,
            @Nullable String logGroup,
            List<List<String>> dimensions,
            Map<String, String> ownerTags) {
        this(
                id,
                owner,
                version,
                intent,
                size,
                storage,
                network,
                access,
                parameters,
                recovery,
                logGroup,
                dimensions,
                ownerTags,
                null);
    }

    /**
     * The nodes of a cache. One is the primary, and the others replicate it asynchronously.
     *
     * @param numbers ascending, from 1
     * @param automaticFailover whether a silent primary is replaced before its worker counts as lost
     * @param separate whether the standby must be on another worker than the primary
     */
    public record Nodes(List<Integer> numbers, boolean automaticFailover, boolean separate) {
        public static final Nodes SINGLE = new Nodes(List.of(1), false, false);
    }

    /** Its volumes. A snapshot fills the first one, and the engine then replays its log up to a target, if any. */
    public record Storage(
            int sizeGib,
            boolean encrypted,
            @Nullable String snapshotId,
            @Nullable Target target) {

        public Storage(int sizeGib, boolean encrypted, @Nullable String snapshotId) {
            this(sizeGib, encrypted, snapshotId, null);
        }

        /** Stored fingerprints depend on this text. */
        @Override
        public String toString() {
            return "Storage[sizeGib=" + sizeGib + ", encrypted=" + encrypted + ", snapshotId=" + snapshotId + ']';
        }
    }

    /** A point in time on one of PostgreSQL's timelines. */
    public record Target(int timeline, long millis) {}

    /**
     * Where clients reach it.
     *
     * @param readerNames lead to the standby while that is in sync, and otherwise to the primary
     */
    public record Network(
            String vpcId,
            List<String> subnets,
            List<String> groups,
            int port,
            boolean isPublic,
            List<String> names,
            List<String> readerNames) {
        public Network(
                String vpcId,
                List<String> subnets,
                List<String> groups,
                int port,
                boolean isPublic,
                List<String> names) {
            this(vpcId, subnets, groups, port, isPublic, names, List.of());
        }

        /** Stored fingerprints depend on this text. */
        @Override
        public String toString() {
            return "Network[vpcId=" + vpcId + ", subnets=" + subnets + ", groups=" + groups + ", port=" + port
                    + ", isPublic=" + isPublic + ", names=" + names
                    + (readerNames.isEmpty() ? "" : ", readerNames=" + readerNames) + ']';
        }
    }

    /** How clients log in. */
    public record Access(String username, String database, Passwords passwords, boolean requiresTls) {}

    /** What happens when its worker is lost. */
    public enum Recovery {
        WAIT,
        /** A standby of the same size takes over within seconds. */
        STANDBY,
        /** A standby that reserves little memory takes over once the worker counts as lost. */
        SMALL_STANDBY,
        START_EMPTY
    }

    /** What a class such as {@code db.t3.micro} reserves; null if there is none. */
    public static @Nullable Resources sizeOf(String prefix, String instanceClass) {
        var type = instanceClass.startsWith(prefix)
                ? InstanceTypes.ALL.get(instanceClass.substring(prefix.length()))
                : null;
        if (type == null) {
            return null;
        }
        return type.name().matches("t[0-9].*")
                ? new Resources(type.vcpus() * BURSTABLE_UNITS_PER_VCPU, type.memoryMib())
                : type.size();
    }

    public boolean isCache() {
        return version.engine() == Engine.VALKEY;
    }

    public boolean wantsStandby() {
        return recovery == Recovery.STANDBY || recovery == Recovery.SMALL_STANDBY;
    }

    /** Whether it holds the messages of SQS. */
    public boolean holdsQueues() {
        return owner.startsWith("sqs.");
    }

    /** Those of the owner's tags that apply to its volumes. */
    public Map<String, String> volumeTags() {
        String storage = ownerTags.get(VolumeStorage.TAG);
        return storage == null ? Map.of() : Map.of(VolumeStorage.TAG, storage);
    }

    /** Changes whenever the server has something to do that its owner has asked for. */
    public String fingerprint() {
        return digest(
                version,
                intent.goal(),
                intent.restarts(),
                intent.failovers(),
                size,
                storage,
                network,
                access,
                parameters,
                recovery == Recovery.SMALL_STANDBY ? Recovery.WAIT : recovery,
                logGroup + Objects.toString(nodes, ""));
    }

    public static String digest(Object... values) {
        return Ec2Ids.derive("v", Arrays.toString(values));
    }
}
