package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.Tag;
import software.amazon.awssdk.services.route53.model.VPC;

final class Route53Contract extends ServiceContract<Route53Client> {
    private static final String ARN = "arn:aws:route53:::";
    private static final String TYPE = "hostedzone";

    private final ResourceContract<Route53Client> zone = resource("route53:hostedzone", this::createZone)
            .notFound("NoSuchHostedZone")
            .quota("route53.zones", "TooManyHostedZones")
            .delete((c, it) -> c.deleteHostedZone(r -> r.id(it.name())))
            .tags(
                    (c, it, tags) -> c.changeTagsForResource(
                            r -> r.resourceType(TYPE).resourceId(it.name()).addTags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.changeTagsForResource(
                            r -> r.resourceType(TYPE).resourceId(it.name()).removeTagKeys(keys)),
                    (c, it) -> c.listTagsForResource(r -> r.resourceType(TYPE).resourceId(it.name()))
                            .resourceTagSet()
                            .tags());
    private VPC first;
    private VPC second;

    Route53Contract() {
        super("route53", Route53Client.class);
        global();
        prepare(() -> {
            first = createVpc("10.1.0.0/16");
            second = createVpc("10.2.0.0/16");
        });
        exempt("tags.condition", ".*", "Route 53 has no condition keys for tags.");
        exempt(
                "retry.invocation",
                "ChangeResourceRecordSets|.*HostedZone",
                "Each accepted call has a new change id. Route53Test checks the effect.");
        zones();
        records();
        associations();
    }

    private void zones() {
        write(c -> c.createHostedZone(r -> r.name("new.test").callerReference("new")))
                .creates(zone, "*");
        write(c -> c.updateHostedZoneComment(r -> r.id(zone.name()).comment("changed")));
        read(c -> c.getHostedZone(r -> r.id(zone.name())));
        read(c -> c.listHostedZones(_ -> {})).lists(zone);
        read(c -> c.listHostedZonesByName(_ -> {})).lists(zone);
        read(c -> {
            zone.get(0);
            c.getHostedZoneCount(_ -> {});
        });
        read(c -> c.getDNSSEC(r -> r.hostedZoneId(publicZone().hostedZone().id())))
                .on(ARN + "hostedzone/Z*");
        read(c -> c.listTagsForResources(r -> r.resourceType(TYPE).resourceIds(zone.name())));
        exempt("response.required", "ListHostedZones", "Only the second and later pages have a Marker.");
        exempt("paging.forged", "ListHostedZones", "The marker is the id at which the page begins.");
    }

    private void records() {
        var address = ResourceRecord.builder().value("192.0.2.1").build();
        Change change = Change.builder()
                .action("CREATE")
                .resourceRecordSet(
                        s -> s.name("www.zone0.test").type("A").ttl(60L).resourceRecords(address))
                .build();
        write(c -> c.changeResourceRecordSets(r -> r.hostedZoneId(zone.name()).changeBatch(b -> b.changes(change))));
        read(c -> c.listResourceRecordSets(r -> r.hostedZoneId(zone.name())));
        read(c -> c.getChange(r -> r.id(publicZone().changeInfo().id()))).on(ARN + "change/C*");
        exempt(
                "paging.(forged|filter)",
                "ListResourceRecordSets",
                "A page begins at any name and type; there is no token.");
    }

    private void associations() {
        write(c -> c.associateVPCWithHostedZone(r -> r.hostedZoneId(zone.name()).vpc(second)))
                .action("route53:AssociateVPCWithHostedZone");
        write(c -> {
                    client().associateVPCWithHostedZone(
                                    r -> r.hostedZoneId(zone.name()).vpc(second));
                    c.disassociateVPCFromHostedZone(
                            r -> r.hostedZoneId(zone.name()).vpc(second));
                })
                .action("route53:DisassociateVPCFromHostedZone");
        read(c -> c.listHostedZonesByVPC(r -> r.vpcId(first.vpcId()).vpcRegion(first.vpcRegion())))
                .lists(zone)
                .otherFilter("VPCId", "vpc-other");
    }

    private VPC createVpc(String range) {
        String id =
                client(Ec2Client.class).createVpc(r -> r.cidrBlock(range)).vpc().vpcId();
        return VPC.builder().vpcId(id).vpcRegion("us-east-1").build();
    }

    private CreateHostedZoneResponse publicZone() {
        return client().createHostedZone(r -> r.name("public.test").callerReference("public"));
    }

    private Instance createZone(int n) {
        String name = "zone" + n + ".test";
        String id = client().createHostedZone(
                        r -> r.name(name).callerReference(name).vpc(first))
                .hostedZone()
                .id()
                .replace("/hostedzone/", "");
        return new Instance(id, ARN + "hostedzone/" + id);
    }
}
