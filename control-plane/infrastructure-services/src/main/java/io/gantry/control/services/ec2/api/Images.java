package io.gantry.control.services.ec2.api;

import io.gantry.control.services.ec2.core.Ec2Ids;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.BlockDeviceMapping;
import software.amazon.awssdk.services.ec2.model.DescribeImagesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeImagesResponse;
import software.amazon.awssdk.services.ec2.model.Image;

/**
 * Serves DescribeImages. Machines do not boot from images, so a search by id or name finds a placeholder that matches
 * it. Any other search finds the common names, which clients then match.
 */
final class Images {
    private static final List<String> COMMON_NAMES = List.of(
            "al2023-ami-2023.0.20230101.0-kernel-6.1-x86_64",
            "al2023-ami-ecs-hvm-2023.0.20230101-kernel-6.1-x86_64",
            "amzn-ami-2018.03.20230101-amazon-ecs-optimized",
            "amzn2-ami-ecs-hvm-2.0.20230101-x86_64-ebs",
            "amzn2-ami-hvm-2.0.20230101.0-x86_64-gp2",
            "ubuntu/images/hvm-ssd/ubuntu-jammy-22.04-amd64-server-20230101");
    private static final String AMAZON = "137112412989";
    static final String ROOT_DEVICE = "/dev/xvda";

    private Images() {}

    static void serve(Ec2Operations ec2) {
        ec2.reads(
                        DescribeImagesRequest.class,
                        "ImageIds Owners ExecutableUsers IncludeDeprecated IncludeDisabled",
                        Images::describe)
                .withoutEffect("ExecutableUsers", "IncludeDeprecated", "IncludeDisabled");
    }

    private static SdkPojo describe(Scope scope, DescribeImagesRequest request) {
        String owner = request.owners().isEmpty()
                ? "amazon"
                : request.owners().getFirst().replace("self", scope.account());
        boolean alias = !owner.matches("[0-9]+");
        List<String> ids = Stream.concat(request.imageIds().stream(), values(request, "image-id"))
                .distinct()
                .toList();
        List<String> names = values(request, "name")
                .limit(1)
                .map(pattern -> pattern.replaceAll("[*?]", "0"))
                .toList();
        Image placeholder = Image.builder()
                .name("gantry")
                .description("A placeholder: Gantry's machines do not boot from images")
                .ownerId(alias ? AMAZON : owner)
                .imageOwnerAlias(alias ? owner : null)
                .architecture(values(request, "architecture")
                        .findFirst()
                        .orElse(names.toString().contains("arm64") ? "arm64" : "x86_64"))
                .state("available")
                .imageType("machine")
                .virtualizationType("hvm")
                .platformDetails("Linux/UNIX")
                .creationDate("2023-01-01T00:00:00.000Z")
                .rootDeviceType("ebs")
                .rootDeviceName(ROOT_DEVICE)
                .blockDeviceMappings(BlockDeviceMapping.builder()
                        .deviceName(ROOT_DEVICE)
                        .ebs(disk -> disk.volumeSize(30).volumeType("gp3").deleteOnTermination(true))
                        .build())
                .build();
        Stream<Image> images = ids.isEmpty()
                ? (names.isEmpty() ? COMMON_NAMES : names)
                        .stream()
                                .map(name -> placeholder.copy(
                                        image -> image.name(name).imageId(Ec2Ids.derive("ami", name))))
                : ids.stream().map(id -> placeholder.copy(image -> image.imageId(id)));
        var page = Filters.PAGING.page(request, images, Image::imageId);
        return DescribeImagesResponse.builder()
                .images(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static Stream<String> values(DescribeImagesRequest request, String filter) {
        return request.filters().stream()
                .filter(each -> filter.equals(each.name()))
                .flatMap(each -> each.values().stream());
    }
}
