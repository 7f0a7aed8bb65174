package io.gantry.control.services.servicediscovery.core;

import static io.gantry.control.services.servicediscovery.core.CloudMapState.INSTANCES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    public List<RecordSet> records(State state, Resource<ZoneRow> zone) {
        String arn = zone.model().namespaceArn();
        if (arn == null) {
            return List.of();
        }
        var records = new ArrayList<RecordSet>();
        CloudMapServices.ofNamespace(state, CloudMapIds.idOf(arn))
                .map(row -> row.model().service())
                .filter(service -> service.dnsConfig() != null)
                .forEach(service -> {
                    String domain = zone.model().name();
                    String name = service.name().equals(".") ? domain : service.name() + '.' + domain;
                    for (InstanceRow row : answered(state, service)) {
                        service.dnsConfig()
                                .dnsRecords()
                                .forEach(record -> add(records, name, service.dnsConfig(), record, row.instance()));
                    }
                });
        return records;
    }

    /** The healthy instances. Without any, Route 53 answers the unhealthy ones; tasks are exempt. */
    private static List<InstanceRow> answered(State state, Service service) {
        List<InstanceRow> all = CloudMapInstances.ofService(state, service.id()).toList();
        boolean anyHealthy = all.stream().anyMatch(InstanceRow::healthy);
        return all.stream()
                .filter(row -> anyHealthy ? row.healthy() : row.taskId() == null)
                .toList();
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
