package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Port;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Revision;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.servicediscovery.core.CloudMapNamespaces;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ServiceConnectServiceResource;

/** The Cloud Map namespaces and services that ECS creates, and the names that they reserve. */
public final class DiscoveryServices {
    private static final Map<String, String> MANAGED = Map.of("AmazonECSManaged", "true");

    /** Each client's proxy has a port for each alias, and keeps the old ones while they change. */
    private static final int MAX_ALIASES_PER_NAMESPACE = 1_000;

    private DiscoveryServices() {}

    /** The ARN of a namespace, which is created if it is given by name; null if that fails. */
    public static @Nullable String provideNamespace(Tx tx, String reference) {
        if (CloudMapNamespaces.find(tx, reference) == null && !reference.startsWith("arn:")) {
            var _ = CloudMapNamespaces.createHttp(tx, reference, MANAGED);
        }
        var row = CloudMapNamespaces.find(tx, reference);
        return row == null ? null : row.model().namespace().arn();
    }

    /** Why a service cannot have these ports; null if it can. */
    public static @Nullable String conflict(View view, ServiceKey service, String namespaceId, List<Port> ports) {
        ServiceConnectMember own = view.get(ServiceConnectMember.TABLE, service);
        for (Port port : ports) {
            String name = port.settings().discoveryName();
            var existing = CloudMapServices.findByName(view, namespaceId, name);
            if (existing != null && (own == null || !own.discoveryServices().contains(existing.id()))) {
                return "The discovery name %s is already used in namespace %s.".formatted(name, namespaceId);
            }
            String conflict = view.get(ServiceConnectMember.TABLE)
                    .values()
                    .flatMap(connectMember -> connectMember
                            .portsIn(namespaceId)
                            .filter(other ->
                                    port.alias() != null && port.alias().equals(other.alias()))
                            .flatMap(other ->
                                    Stream.ofNullable(aliasConflict(service, port, connectMember.service(), other))))
                    .findFirst()
                    .orElse(null);
            if (conflict != null) {
                return conflict;
            }
        }
        return ports.isEmpty() ? null : validateAliases(view, namespaceId, ports);
    }

    /** Validates the number and the spelling of a namespace's aliases, with these ports added. */
    private static @Nullable String validateAliases(View view, String namespaceId, List<Port> ports) {
        List<Alias> all = Stream.concat(
                        view.get(ServiceConnectMember.TABLE)
                                .values()
                                .flatMap(connectMember -> connectMember.portsIn(namespaceId)),
                        ports.stream())
                .flatMap(port -> Stream.ofNullable(port.alias()))
                .distinct()
                .toList();
        if (all.size() > MAX_ALIASES_PER_NAMESPACE) {
            return "A namespace can have at most " + MAX_ALIASES_PER_NAMESPACE + " client aliases.";
        }
        // Most resolvers ignore case in a hosts file, and would find only the first spelling.
        var spellings = new HashMap<String, String>();
        for (Alias alias : all) {
            String name = alias.dnsName();
            String first = spellings.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> name);
            if (!first.equals(name)) {
                return "The dnsName %s differs only in case from %s, which the namespace already has."
                        .formatted(name, first);
            }
        }
        return null;
    }

    private static @Nullable String aliasConflict(ServiceKey service, Port port, ServiceKey holder, Port held) {
        if (!holder.equals(service)) {
            return "The client alias %s is already used by service %s.".formatted(port.alias(), holder);
        }
        return port.settings().protocol() == held.settings().protocol()
                ? null
                : "The appProtocol of client alias %s cannot be changed. Use another alias, or remove it first."
                        .formatted(port.alias());
    }

    /** Creates the services that the revisions lack and deletes the others; returns the owned ids. */
    public static List<String> reconcile(Tx tx, List<Revision> revisions, List<String> owned) {
        var kept = new TreeSet<String>();
        for (Revision revision : revisions) {
            for (Port port : revision.ports()) {
                String name = port.settings().discoveryName();
                boolean missing = CloudMapServices.findByName(tx, revision.namespaceId(), name) == null;
                if (missing) {
                    var _ = CloudMapServices.createHttp(tx, revision.namespaceId(), name, MANAGED);
                }
                var row = CloudMapServices.findByName(tx, revision.namespaceId(), name);
                if (row != null && (missing || owned.contains(row.id()))) {
                    kept.add(row.id());
                }
            }
        }
        // One in which a user has registered instances stays.
        owned.stream().filter(id -> !kept.contains(id)).forEach(id -> CloudMapState.SERVICES.delete(tx, id));
        return List.copyOf(kept);
    }

    /** What DescribeServices shows of a deployment. */
    public static List<ServiceConnectServiceResource> resources(View view, ServiceConnectSpec spec) {
        return spec.configuration().services().stream()
                .flatMap(each ->
                        Stream.ofNullable(CloudMapServices.findByName(view, spec.namespaceId(), each.discoveryName())))
                .map(row -> row.model().service())
                .map(each -> ServiceConnectServiceResource.builder()
                        .discoveryName(each.name())
                        .discoveryArn(each.arn())
                        .build())
                .toList();
    }
}
