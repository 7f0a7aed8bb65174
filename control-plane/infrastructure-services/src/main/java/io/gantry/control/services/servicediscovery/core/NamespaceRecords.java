package io.gantry.control.services.servicediscovery.core;

import static io.gantry.control.services.servicediscovery.core.CloudMapState.INSTANCES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.DnsRecord;
import software.amazon.awssdk.services.servicediscovery.model.Instance;
import software.amazon.awssdk.services.servicediscovery.model.RecordType;
import software.amazon.awssdk.services.servicediscovery.model.RoutingPolicy;
import software.amazon.awssdk.services.servicediscovery.model.Service;

/** Derives the records of a namespace's hosted zone from its services and instances. */
public final class NamespaceRecords implements RecordSource {
    @Override
    public List<Table<?, ?>> inputs() {
        return List.of(SERVICES.table(), INSTANCES.table());
    }

    @Override
    public Map<String, RecordSet> records(State state, Resource<ZoneRow> zone) {
        var records = new LinkedHashMap<String, RecordSet>();
        String arn = zone.model().namespaceArn();
        if (arn != null) {
            CloudMapServices.ofNamespace(state, CloudMapIds.idOf(arn))
                    .forEach(service -> records.putAll(records(
                            state, zone.model(), service.id(), CloudMapInstances.ofService(state, service.id()))));
        }
        return records;
    }

    @Override
    public void forEachChange(
            State before, State after, Resource<ZoneRow> zone, BiConsumer<String, @Nullable RecordSet> action) {
        if (zone.model().namespaceArn() == null) {
            return;
        }
        changedInstances(before, after).forEach((service, keys) -> {
            boolean whole = !Objects.equals(service(before, service), service(after, service))
                    || anyHealthy(before, service) != anyHealthy(after, service);
            Function<State, Map<String, RecordSet>> render = state -> records(
                    state,
                    zone.model(),
                    service,
                    whole
                            ? CloudMapInstances.ofService(state, service)
                            : keys.stream()
                                    .flatMap(key -> Stream.ofNullable(INSTANCES.find(state, key)))
                                    .map(Resource::model));
            Map<String, RecordSet> now = render.apply(after);
            render.apply(before).keySet().stream()
                    .filter(key -> !now.containsKey(key))
                    .forEach(key -> action.accept(key, null));
            now.forEach(action);
        });
    }

    /** Their keys by service, including services that have only changed themselves. */
    private static Map<String, List<String>> changedInstances(State before, State after) {
        var changed = new HashMap<String, List<String>>();
        after.get(SERVICES.table())
                .forEachChange(before.get(SERVICES.table()), (id, _) -> changed.put(id, new ArrayList<>()));
        after.get(INSTANCES.table()).forEachChange(before.get(INSTANCES.table()), (key, row) -> {
            InstanceRow instance = (row == null ? Check.present(INSTANCES.find(before, key), key) : row).model();
            changed.computeIfAbsent(instance.serviceId(), _ -> new ArrayList<>())
                    .add(key);
        });
        return changed;
    }

    private static @Nullable Service service(State state, String id) {
        var row = SERVICES.find(state, id);
        return row == null ? null : row.model().service();
    }

    private static boolean anyHealthy(State state, String serviceId) {
        return CloudMapInstances.ofService(state, serviceId).anyMatch(InstanceRow::healthy);
    }

    /** The records of the healthy instances. Without any, Route 53 answers the unhealthy ones; tasks are exempt. */
    private static Map<String, RecordSet> records(
            State state, ZoneRow zone, String serviceId, Stream<InstanceRow> instances) {
        var records = new LinkedHashMap<String, RecordSet>();
        Service service = service(state, serviceId);
        String arn = zone.namespaceArn();
        if (service == null
                || service.dnsConfig() == null
                || arn == null
                || !CloudMapIds.idOf(arn).equals(service.namespaceId())) {
            return records;
        }
        String name = service.name().equals(".") ? zone.name() : service.name() + '.' + zone.name();
        boolean anyHealthy = anyHealthy(state, serviceId);
        instances
                .filter(row -> anyHealthy ? row.healthy() : row.taskId() == null)
                .forEach(row -> {
                    var sets = new ArrayList<RecordSet>();
                    service.dnsConfig()
                            .dnsRecords()
                            .forEach(record -> add(sets, name, service.dnsConfig(), record, row.instance()));
                    for (int i = 0; i < sets.size(); i++) {
                        records.put(serviceId + ' ' + row.instance().id() + ' ' + i, sets.get(i));
                    }
                });
        return records;
    }

    private static void add(
            List<RecordSet> records, String name, DnsConfig config, DnsRecord record, Instance instance) {
        Map<String, String> attributes = instance.attributes();
        String host = DnsNames.normalize(instance.id() + '.' + name);
        String value = switch (record.type()) {
            case A -> attributes.getOrDefault(CloudMapInstances.ALIAS, attributes.get(CloudMapInstances.IPV4));
            case AAAA -> attributes.get(CloudMapInstances.IPV6);
            case CNAME -> DnsNames.normalize(attributes.getOrDefault(CloudMapInstances.CNAME, "."));
            case SRV -> "1 1 " + attributes.get(CloudMapInstances.PORT) + ' ' + host;
            case UNKNOWN_TO_SDK_VERSION -> null;
        };
        if (value == null) {
            return;
        }
        records.add(
                config.routingPolicy() == RoutingPolicy.WEIGHTED
                        ? RecordSet.weighted(name, record.typeAsString(), record.ttl(), List.of(value), 1)
                        : RecordSet.multivalue(name, record.typeAsString(), record.ttl(), List.of(value)));
        if (record.type() == RecordType.SRV) {
            addHost(records, host, "A", record.ttl(), attributes.get(CloudMapInstances.IPV4));
            addHost(records, host, "AAAA", record.ttl(), attributes.get(CloudMapInstances.IPV6));
        }
    }

    private static void addHost(List<RecordSet> records, String host, String type, long ttl, @Nullable String address) {
        if (address != null) {
            records.add(RecordSet.simple(host, type, ttl, List.of(address)));
        }
    }
}
