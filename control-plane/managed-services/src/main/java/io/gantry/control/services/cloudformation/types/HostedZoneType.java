package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import software.amazon.awssdk.services.route53.model.AssociateVpcWithHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DisassociateVpcFromHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.GetHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.GetHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.Tag;
import software.amazon.awssdk.services.route53.model.TagResourceType;
import software.amazon.awssdk.services.route53.model.UpdateHostedZoneCommentRequest;
import software.amazon.awssdk.services.route53.model.VPC;

/** Declares the hosted zones of Route 53. */
final class HostedZoneType {
    private static final String TAGS = "HostedZoneTags";
    private static final int MAX_TAGS_PER_CALL = 10;

    private HostedZoneType() {}

    static ResourceHandler handler() {
        return ResourceHandler.of("AWS::Route53::HostedZone")
                .properties("Name", "HostedZoneConfig", "VPCs")
                .tags(TAGS)
                .required("Name")
                .withoutEffect("HostedZoneFeatures")
                .create(HostedZoneType::create)
                .configure(HostedZoneType::configure)
                .delete(
                        context ->
                                context.call(DeleteHostedZoneRequest.builder().id(context.id())),
                        "NoSuchHostedZone")
                .build();
    }

    private static List<VPC> vpcs(ResourceContext context) {
        return context.properties().objects("VPCs").stream()
                .map(vpc -> vpc.into(VPC.builder()).build())
                .toList();
    }

    private static String create(ResourceContext context) {
        var request = context.request(CreateHostedZoneRequest.builder()).callerReference(context.token());
        vpcs(context).stream().findFirst().ifPresent(request::vpc);
        var created = context.call(request, CreateHostedZoneResponse.class);
        if (created.delegationSet() != null) {
            context.setAttribute("NameServers", created.delegationSet().nameServers());
        }
        return context.identifiedBy("Id", created.hostedZone().id().replace("/hostedzone/", ""));
    }

    private static void configure(ResourceContext context) {
        if (context.isUpdate() && context.changed("HostedZoneConfig")) {
            context.call(UpdateHostedZoneCommentRequest.builder()
                    .id(context.id())
                    .comment(context.properties().object("HostedZoneConfig").text("Comment")));
        }
        if (context.changed("VPCs")) {
            List<VPC> current = context.call(
                            GetHostedZoneRequest.builder().id(context.id()), GetHostedZoneResponse.class)
                    .vpCs();
            List<VPC> wanted = vpcs(context);
            Set<String> declared = context.previous().objects("VPCs").stream()
                    .map(vpc -> vpc.required("VPCId"))
                    .collect(Collectors.toSet());
            wanted.stream()
                    .filter(vpc -> !current.contains(vpc))
                    .forEach(vpc -> context.call(AssociateVpcWithHostedZoneRequest.builder()
                            .hostedZoneId(context.id())
                            .vpc(vpc)));
            current.stream()
                    .filter(vpc -> declared.contains(vpc.vpcId()) && !wanted.contains(vpc))
                    .forEach(vpc -> context.call(DisassociateVpcFromHostedZoneRequest.builder()
                            .hostedZoneId(context.id())
                            .vpc(vpc)));
        }
        if (context.changed(TAGS)) {
            changeTags(context);
        }
    }

    private static void changeTags(ResourceContext context) {
        var request = ChangeTagsForResourceRequest.builder()
                .resourceType(TagResourceType.HOSTEDZONE)
                .resourceId(context.id())
                .build();
        Map<String, String> tags = context.properties().map(TAGS);
        context.previous().map(TAGS).keySet().stream()
                .filter(key -> !tags.containsKey(key))
                .gather(Gatherers.windowFixed(MAX_TAGS_PER_CALL))
                .forEachOrdered(keys -> context.call(request.toBuilder().removeTagKeys(keys)));
        tags.entrySet().stream()
                .map(tag ->
                        Tag.builder().key(tag.getKey()).value(tag.getValue()).build())
                .gather(Gatherers.windowFixed(MAX_TAGS_PER_CALL))
                .forEachOrdered(added -> context.call(request.toBuilder().addTags(added)));
    }
}
