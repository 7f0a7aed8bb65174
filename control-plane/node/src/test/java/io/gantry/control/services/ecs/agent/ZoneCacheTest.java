package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.elb.ElbFixture;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

class ZoneCacheTest {
    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final Route53Client dns = node.client(Route53Client.builder());

    /** A public zone with TXT record sets of 25,000 characters each. */
    private void zone(String name, int sets) {
        String id = dns.createHostedZone(r -> r.name(name).callerReference(name))
                .hostedZone()
                .id();
        List<ResourceRecord> values = IntStream.range(0, 100)
                .mapToObj(i -> ResourceRecord.builder()
                        .value("\"%0248d\"".formatted(i))
                        .build())
                .toList();
        for (int i = 0; i < sets; i++) {
            String record = "r" + i + '.' + name;
            Change change = Change.builder()
                    .action("CREATE")
                    .resourceRecordSet(s -> s.name(record).type("TXT").ttl(60L).resourceRecords(values))
                    .build();
            dns.changeResourceRecordSets(r -> r.hostedZoneId(id).changeBatch(b -> b.changes(change)));
        }
    }

    private DnsConfig render(int vpcs) {
        var region = new AccountRegion(TestNode.REGION, TestNode.ACCOUNT);
        return new ZoneCache()
                .get(
                        node.log.state(),
                        "192.0.2.1:53",
                        TestNode.ACCOUNT,
                        IntStream.range(0, vpcs)
                                .mapToObj(i -> new ZoneCache.TaskVpc(region, "vpc-" + i, i))
                                .toList());
    }

    @Test
    void eachZoneIsSentOnceAndLosesItsRecordsAboveTheBudget() {

        assertThat(render(2)).isEqualTo(DnsConfig.NONE);
        zone("large.test", 10);
        zone("small.test", 1);

        DnsConfig few = render(2);
        assertThat(few.vpcs()).extracting(DnsConfig.VpcZones::vni).containsExactly(0, 1);
        assertThat(few.vpcs().getFirst().publicZones())
                .isEqualTo(few.vpcs().getLast().publicZones());
        assertThat(texts(few.select(few.vpcs().getLast().publicZones()))).containsExactly(10L, 1L);

        DnsConfig many = render(40);
        assertThat(texts(many.select(many.vpcs().getLast().publicZones()))).containsExactly(0L, 1L);
        assertThat(texts(many.select(many.published()))).containsExactly(10L, 1L);
    }

    private static List<Long> texts(List<Zone> zones) {
        return zones.stream()
                .map(zone -> zone.records().stream()
                        .map(RecordSet::type)
                        .filter("TXT"::equals)
                        .count())
                .toList();
    }
}
