package io.gantry.control.admin;

import io.gantry.common.dns.DnsNames;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.elb.core.SharedBalancers;
import io.gantry.control.services.route53.core.Records;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lists the records with which other name servers lead clients to the workers' {@code balancer-addresses}.
 *
 * @param dnsDomain the node's setting
 */
public record DnsRecords(Replica replica, @Nullable String dnsDomain) implements OperatorCall {
    /** Registrars require that many. */
    private static final int MIN_NAME_SERVERS = 2;

    /** Names end with a dot. */
    record Entry(String name, String type, String value) {}

    record Zone(String name, List<Entry> records) {}

    record Balancer(String name, String arn, List<Entry> records) {}

    record Answer(List<Zone> zones, List<Balancer> balancers) {}

    @Override
    public JsonNode answer(JsonNode request) {
        var _ = Subjects.fresh(replica);
        State root = replica.state();
        List<String> servers = SharedBalancers.pool(root).nameServers();
        return JsonMapper.shared()
                .valueToTree(new Answer(
                        servers.isEmpty()
                                ? List.of()
                                : zones(root)
                                        .map(zone -> delegation(zone, servers))
                                        .toList(),
                        root.get(SharedBalancers.TABLE)
                                .values()
                                .map(DnsRecords::balancer)
                                .toList()));
    }

    /** The workers with {@code balancer-addresses} belong to the home account, and answer for its zones. */
    private Stream<String> zones(State root) {
        InstallationIdentity identity = root.realm();
        Stream<String> hosted = identity == null
                ? Stream.empty()
                : ZoneRecords.ofAccount(root, identity.account()).stream()
                        .map(ZoneRecords::model)
                        .filter(zone -> !zone.isPrivate())
                        .map(ZoneRow::name);
        return Stream.concat(hosted, Stream.ofNullable(dnsDomain).map(DnsNames::normalize))
                .distinct()
                .sorted();
    }

    private static Zone delegation(String zone, List<String> addresses) {
        List<String> servers = Records.nameServers(zone).stream()
                .limit(Math.max(MIN_NAME_SERVERS, addresses.size()))
                .toList();
        var records = new ArrayList<Entry>();
        servers.forEach(server -> records.add(new Entry(zone, "NS", server)));
        for (int index = 0; index < servers.size(); index++) {
            records.add(address(servers.get(index), addresses.get(index % addresses.size())));
        }
        return new Zone(zone.replaceFirst("\\.$", ""), records);
    }

    private static Balancer balancer(SharedBalancers.Row row) {
        List<String> addresses = row.addresses().stream()
                .map(each -> BalancerAddress.parse(each).published())
                .distinct()
                .toList();
        List<Entry> records = row.names().stream()
                .filter(BalancerNames::isResolvable)
                .flatMap(name -> addresses.stream().map(each -> address(name + '.', each)))
                .sorted(Comparator.comparing(Entry::name).thenComparing(Entry::type))
                .toList();
        return new Balancer(row.balancerArn().replaceFirst(".*/([^/]+)/[^/]+$", "$1"), row.balancerArn(), records);
    }

    private static Entry address(String name, String address) {
        return new Entry(name, address.contains(":") ? "AAAA" : "A", address);
    }
}
