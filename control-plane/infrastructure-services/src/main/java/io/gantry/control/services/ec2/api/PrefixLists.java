package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.ec2.core.Ec2Ids;
import java.util.Comparator;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.DescribeManagedPrefixListsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeManagedPrefixListsResponse;
import software.amazon.awssdk.services.ec2.model.DescribePrefixListsRequest;
import software.amazon.awssdk.services.ec2.model.DescribePrefixListsResponse;
import software.amazon.awssdk.services.ec2.model.GetManagedPrefixListEntriesRequest;
import software.amazon.awssdk.services.ec2.model.GetManagedPrefixListEntriesResponse;
import software.amazon.awssdk.services.ec2.model.ManagedPrefixList;
import software.amazon.awssdk.services.ec2.model.PrefixList;

/** Serves the prefix lists of AWS's own services. They have no entries, so a rule with one matches no traffic. */
final class PrefixLists {
    private static final List<String> NAMES = List.of(
            "%s.s3",
            "%s.s3express",
            "%s.dynamodb",
            "%s.ec2-instance-connect",
            "%s.route53-healthchecks",
            "%s.vpc-lattice",
            "%s.ipv6.vpc-lattice",
            "global.cloudfront.origin-facing",
            "global.ipv6.cloudfront.origin-facing",
            "global.groundstation");
    private static final Filters<ManagedPrefixList> FILTERS = new Filters<ManagedPrefixList>(
                    "prefix-list-id", ManagedPrefixList::prefixListId, _ -> List.of())
            .on("prefix-list-name", ManagedPrefixList::prefixListName)
            .on("owner-id", ManagedPrefixList::ownerId);

    private PrefixLists() {}

    static void serve(Ec2Operations ec2) {
        ec2.reads(DescribeManagedPrefixListsRequest.class, "PrefixListIds", (scope, request) -> {
            var page = page(scope, request);
            return DescribeManagedPrefixListsResponse.builder()
                    .prefixLists(page.rows())
                    .nextToken(page.nextToken())
                    .build();
        });
        ec2.reads(DescribePrefixListsRequest.class, "PrefixListIds", (scope, request) -> {
            var page = page(scope, request);
            return DescribePrefixListsResponse.builder()
                    .prefixLists(page.map(list -> ModelCopy.into(PrefixList.builder(), list)
                            .cidrs(List.of())
                            .build()))
                    .nextToken(page.nextToken())
                    .build();
        });
        ec2.reads(
                        GetManagedPrefixListEntriesRequest.class,
                        "PrefixListId! TargetVersion",
                        (_, _) -> GetManagedPrefixListEntriesResponse.builder()
                                .entries(List.of())
                                .build())
                .validates(Filters.PAGING::of)
                .permissions(
                        (scope, request) -> List.of(scope.on(arn(scope.region().region(), request.prefixListId()))))
                .withoutEffect("TargetVersion");
    }

    private static Pages.Page<ManagedPrefixList> page(Scope scope, SdkPojo request) {
        List<String> ids = RequestMembers.texts(request, "PrefixListIds");
        return FILTERS.page(
                request,
                NAMES.stream()
                        .map(name -> list(scope.region(), "com.amazonaws." + name.replace("%s", scope.region())))
                        .filter(list -> ids.isEmpty() || ids.contains(list.prefixListId()))
                        .sorted(Comparator.comparing(ManagedPrefixList::prefixListId)));
    }

    private static String arn(String region, String id) {
        return "arn:aws:ec2:%s:aws:prefix-list/%s".formatted(region, id);
    }

    private static ManagedPrefixList list(String region, String name) {
        String id = Ec2Ids.derive("pl", name);
        return ManagedPrefixList.builder()
                .prefixListId(id)
                .prefixListName(name)
                .prefixListArn(arn(region, id))
                .ownerId("AWS")
                .addressFamily(name.contains("ipv6") ? "IPv6" : "IPv4")
                .state("create-complete")
                .build();
    }
}
