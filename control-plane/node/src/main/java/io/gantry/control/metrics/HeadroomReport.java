package io.gantry.control.metrics;

import io.gantry.common.config.Sizes;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.Headroom.Kind;
import io.gantry.control.aws.Headroom.Unit;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.content.ContentLimits;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.aws.core.UnknownBlobs;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Quotas;
import io.gantry.control.kernel.state.State;
import io.prometheus.client.Collector.MetricFamilySamples;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects everything that can run out, for the metrics and for {@code gantry status}.
 *
 * @param own what only this node knows, such as its disk
 */
public record HeadroomReport(NodeContext node, List<ServiceModule> modules, Supplier<List<Headroom>> own) {
    /** Bounds the series and the warnings; those with the least headroom are kept. */
    private static final int MAX_PER_KIND = 20;

    private static final Kind QUOTA =
            new Kind("quota", Unit.COUNT, "the quota", "delete some, or raise it with the setting quotas");
    private static final Kind OBJECT_STORE = new Kind(
            "object_quota",
            Unit.BYTES,
            "the object store",
            "delete images, objects or snapshots, or raise object-quota");

    /** The warnings that are the same on all nodes. */
    public List<String> sharedWarnings() {
        return warnings(shared(node.replica().state()));
    }

    public List<String> ownWarnings() {
        return warnings(unshared());
    }

    private Stream<Headroom> unshared() {
        return Stream.concat(own.get().stream(), modules.stream().flatMap(ServiceModule::ownHeadroom));
    }

    private static List<String> warnings(Stream<Headroom> all) {
        return lowest(all.filter(Headroom::isLow)).map(Headroom::warning).toList();
    }

    private Stream<Headroom> shared(State root) {
        return Stream.of(
                        objectStore(),
                        unknownBlobs(root),
                        Stream.of(EncryptionWaiver.values()).flatMap(kind -> unencrypted(kind, root)),
                        Quotas.usageOfInstallation(root).map(HeadroomReport::quota),
                        root.everywhere()
                                .flatMap(region -> Quotas.usageOfRegion(region)
                                        .map(each -> quota(each).in(region))),
                        modules.stream().flatMap(module -> module.headroom(root)))
                .flatMap(each -> each);
    }

    private Stream<Headroom> objectStore() {
        ContentLimits limits = node.storage().limits();
        return limits.quotaBytes() == Long.MAX_VALUE
                ? Stream.empty()
                : Stream.of(Headroom.ofLimit(OBJECT_STORE, "", limits.usedBytes(), limits.quotaBytes()));
    }

    private static Stream<Headroom> unknownBlobs(State root) {
        return Stream.ofNullable(UnknownBlobs.find(root))
                .filter(blobs -> blobs.count() > 0)
                .map(blobs -> Headroom.ofUnknown(
                        "unknown_blobs",
                        "the object store",
                        "",
                        "%d blobs (%s) are kept. Save them with \"gantry backup export-unknown FILE\", or delete them with \"gantry backup discard-unknown\"."
                                .formatted(blobs.count(), Sizes.format(blobs.bytes()))));
    }

    /** Once it is waived, the same resources are listed with the waiver. */
    private Stream<Headroom> unencrypted(EncryptionWaiver kind, State root) {
        if (root.realm() == null || kind.isIn(root)) {
            return Stream.empty();
        }
        List<String> arns = root.everywhere()
                .flatMap(region -> modules.stream().flatMap(module -> module.unencrypted(kind, root, region)))
                .toList();
        if (arns.isEmpty()) {
            return Stream.empty();
        }
        String remedy = "this affects %s%s. They stay in use, but new ones are rejected. %s %s"
                .formatted(
                        String.join(", ", arns.subList(0, Math.min(arns.size(), MAX_PER_KIND))),
                        arns.size() > MAX_PER_KIND ? " and %d more".formatted(arns.size() - MAX_PER_KIND) : "",
                        kind.remedy(),
                        Waivers.advice(kind.id()));
        var type = new Headroom.Kind("unencrypted", Headroom.Unit.UNENCRYPTED, "data that asks for", remedy);
        return Stream.of(new Headroom(type, kind.id(), null, 0, 1));
    }

    private static Headroom quota(Quotas.Usage usage) {
        Headroom headroom = Headroom.ofLimit(QUOTA, usage.name(), usage.count(), usage.max());
        return usage.account() == null ? headroom : headroom.in(usage.account());
    }

    private static Stream<Headroom> lowest(Stream<Headroom> all) {
        Comparator<Headroom> order = Comparator.comparingDouble(each -> (double) each.remaining() / each.threshold());
        return all
                .collect(Collectors.groupingBy(each -> each.kind().label(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(ofKind -> ofKind.stream().sorted(order).limit(MAX_PER_KIND));
    }

    List<MetricFamilySamples> families(Audience audience) {
        State root = node.replica().state();
        var families = new Families();
        lowest(Stream.concat(unshared(), shared(root)).filter(each -> isVisible(each, audience, root)))
                .forEach(each -> add(families, each));
        return families.list();
    }

    private static boolean isVisible(Headroom headroom, Audience audience, State root) {
        InstallationIdentity home = root.realm();
        return audience == Audience.OPERATOR
                || headroom.region() == null
                || (home != null && home.account().equals(headroom.region().account()));
    }

    private static void add(Families families, Headroom headroom) {
        AccountRegion region = headroom.region();
        List<String> labels = List.of(
                "resource",
                headroom.kind().label(),
                "name",
                headroom.name(),
                "account",
                region == null ? "" : region.account(),
                "region",
                region == null ? "" : region.region());
        families.add("gantry_headroom", "Bytes, seconds or items that are left of a resource.", labels, (double)
                headroom.remaining());
        families.add("gantry_headroom_threshold", "The headroom below which Gantry warns.", labels, (double)
                headroom.threshold());
    }
}
