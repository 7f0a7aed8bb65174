package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutRetentionPolicyRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;
import software.amazon.awssdk.services.ecr.model.BatchDeleteImageRequest;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;
import software.amazon.awssdk.services.ecr.model.ListImagesRequest;
import software.amazon.awssdk.services.ecr.model.ListImagesResponse;
import software.amazon.awssdk.services.ecr.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecr.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.GetBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetBucketTaggingResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** The CDK's metadata, and those of its custom resources that Gantry implements itself. */
final class CdkTypes {
    private static final String GROUP = "DefaultSecurityGroupId";
    private static final int IMAGES_PER_CALL = 100;

    private CdkTypes() {}

    static List<ResourceHandler> all() {
        return List.of(
                ResourceHandler.of("AWS::CDK::Metadata")
                        .withoutEffect("Analytics", "Modules")
                        .build(),
                provided("Custom::VpcRestrictDefaultSG", GROUP)
                        .withoutEffect("Account")
                        .configure(CdkTypes::revokeDefaultRules)
                        .delete(CdkTypes::restoreDefaultRules, "InvalidGroup.NotFound")
                        .build(),
                provided("Custom::LogRetention", "LogGroupName")
                        .properties("RetentionInDays", "RemovalPolicy")
                        .withoutEffect("SdkRetry")
                        .unsupported("LogGroupRegion")
                        .attributes("LogGroupName")
                        .create(context -> context.identifiedBy(
                                "LogGroupName", context.properties().required("LogGroupName")))
                        .configure(CdkTypes::setRetention)
                        .delete(CdkTypes::deleteLogGroup, "ResourceNotFoundException")
                        .build(),
                provided("Custom::S3AutoDeleteObjects", "BucketName")
                        .delete(CdkTypes::emptyBucket, S3Types.NO_BUCKET, "NoSuchTagSet")
                        .build(),
                provided("Custom::ECRAutoDeleteImages", "RepositoryName")
                        .delete(CdkTypes::emptyRepository, EcrTypes.NO_REPOSITORY)
                        .build());
    }

    /** A custom resource that acts on the resource that one property names. */
    private static ResourceHandler.Builder provided(String type, String subject) {
        return ResourceHandler.of(type)
                .withoutEffect("ServiceToken", "ServiceTimeout")
                .properties(subject)
                .required(subject)
                .replacedBy(subject);
    }

    private static void revokeDefaultRules(ResourceContext context) {
        String group = context.properties().required(GROUP);
        String absent = "InvalidPermission.NotFound";
        context.callIgnoring(
                RevokeSecurityGroupEgressRequest.builder().groupId(group).ipPermissions(anywhere()), absent);
        context.callIgnoring(
                RevokeSecurityGroupIngressRequest.builder().groupId(group).ipPermissions(members(group)), absent);
    }

    private static void restoreDefaultRules(ResourceContext context) {
        String group = context.properties().required(GROUP);
        String present = "InvalidPermission.Duplicate";
        context.callIgnoring(
                AuthorizeSecurityGroupIngressRequest.builder().groupId(group).ipPermissions(members(group)), present);
        context.callIgnoring(
                AuthorizeSecurityGroupEgressRequest.builder().groupId(group).ipPermissions(anywhere()), present);
    }

    private static IpPermission anywhere() {
        return IpPermission.builder()
                .ipProtocol("-1")
                .ipRanges(IpRange.builder().cidrIp("0.0.0.0/0").build())
                .build();
    }

    private static IpPermission members(String group) {
        return IpPermission.builder()
                .ipProtocol("-1")
                .userIdGroupPairs(UserIdGroupPair.builder().groupId(group).build())
                .build();
    }

    /** An update that turns the option off removes the tag first, so the objects stay. */
    private static void emptyBucket(ResourceContext context) {
        String bucket = context.properties().required("BucketName");
        if (context
                .call(GetBucketTaggingRequest.builder().bucket(bucket), GetBucketTaggingResponse.class)
                .tagSet()
                .stream()
                .noneMatch(tag -> tag.key().equals("aws-cdk:auto-delete-objects")
                        && tag.value().equals("true"))) {
            return;
        }
        ListObjectVersionsResponse page;
        do {
            page = context.call(ListObjectVersionsRequest.builder().bucket(bucket), ListObjectVersionsResponse.class);
            List<ObjectIdentifier> objects = Stream.concat(
                            page.versions().stream().map(each -> version(each.key(), each.versionId())),
                            page.deleteMarkers().stream().map(each -> version(each.key(), each.versionId())))
                    .toList();
            if (objects.isEmpty()) {
                return;
            }
            var deleted = context.call(
                    DeleteObjectsRequest.builder()
                            .bucket(bucket)
                            .delete(each -> each.objects(objects).quiet(true)),
                    DeleteObjectsResponse.class);
            if (!deleted.errors().isEmpty()) {
                throw new ResourceException("The bucket could not be emptied: "
                        + deleted.errors().getFirst().message());
            }
        } while (Boolean.TRUE.equals(page.isTruncated()));
    }

    private static ObjectIdentifier version(String key, String versionId) {
        return ObjectIdentifier.builder().key(key).versionId(versionId).build();
    }

    /** Follows the tag as {@link #emptyBucket} does. */
    private static void emptyRepository(ResourceContext context) {
        String name = context.properties().required("RepositoryName");
        if (context
                .call(
                        ListTagsForResourceRequest.builder().resourceArn(context.arn("ecr", "repository/" + name)),
                        ListTagsForResourceResponse.class)
                .tags()
                .stream()
                .noneMatch(tag -> tag.key().equals("aws-cdk:auto-delete-images")
                        && tag.value().equals("true"))) {
            return;
        }
        // The images of an index can be deleted only after it, and an index has a tag.
        for (String status : List.of("TAGGED", "ANY")) {
            String next = null;
            do {
                var page = context.call(
                        ListImagesRequest.builder()
                                .repositoryName(name)
                                .filter(filter -> filter.tagStatus(status))
                                .maxResults(IMAGES_PER_CALL)
                                .nextToken(next),
                        ListImagesResponse.class);
                List<ImageIdentifier> images = page.imageIds().stream()
                        .map(image -> image.toBuilder().imageTag(null).build())
                        .distinct()
                        .toList();
                if (!images.isEmpty()) {
                    context.call(BatchDeleteImageRequest.builder()
                            .repositoryName(name)
                            .imageIds(images));
                }
                next = page.nextToken();
            } while (next != null);
        }
    }

    private static void setRetention(ResourceContext context) {
        context.callIgnoring(context.request(CreateLogGroupRequest.builder()), "ResourceAlreadyExistsException");
        context.call(
                context.properties().has("RetentionInDays")
                        ? context.request(PutRetentionPolicyRequest.builder())
                        : context.request(DeleteRetentionPolicyRequest.builder()));
    }

    private static void deleteLogGroup(ResourceContext context) {
        if (context.properties().text("RemovalPolicy", "").equals("destroy")) {
            context.call(context.request(DeleteLogGroupRequest.builder()));
        }
    }
}
