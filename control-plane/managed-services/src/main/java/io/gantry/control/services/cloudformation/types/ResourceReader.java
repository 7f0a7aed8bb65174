package io.gantry.control.services.cloudformation.types;

import io.gantry.control.aws.RequestMembers;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcsRequest;
import software.amazon.awssdk.services.ecr.model.DescribeRepositoriesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeClustersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemsRequest;
import software.amazon.awssdk.services.iam.model.GetRoleRequest;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningRequest;
import software.amazon.awssdk.services.secretsmanager.model.DescribeSecretRequest;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads an existing resource, for imports and drift detection.
 *
 * @param identifier the property with its physical id in an import
 * @param path where the response has its model; empty for the response itself
 * @param attributes {@code NAME} or {@code NAME=MEMBER} of the model, separated by spaces
 */
public record ResourceReader(String identifier, Function<String, SdkPojo> request, String path, String attributes) {
    private static final Map<String, ResourceReader> BY_TYPE = Map.ofEntries(
            of(
                    "AutoScaling::AutoScalingGroup",
                    "AutoScalingGroupName",
                    id -> DescribeAutoScalingGroupsRequest.builder().autoScalingGroupNames(id),
                    "AutoScalingGroups",
                    "AutoScalingGroupARN"),
            of(
                    "EC2::Subnet",
                    "SubnetId",
                    id -> DescribeSubnetsRequest.builder().subnetIds(id),
                    "Subnets",
                    "SubnetId VpcId CidrBlock AvailabilityZone AvailabilityZoneId"),
            of("EC2::VPC", "VpcId", id -> DescribeVpcsRequest.builder().vpcIds(id), "Vpcs", "VpcId CidrBlock"),
            of(
                    "ECR::Repository",
                    "RepositoryName",
                    id -> DescribeRepositoriesRequest.builder().repositoryNames(id),
                    "repositories",
                    "Arn=repositoryArn RepositoryUri"),
            of(
                    "ECS::Cluster",
                    "ClusterName",
                    id -> DescribeClustersRequest.builder().clusters(id),
                    "clusters",
                    "Arn=clusterArn"),
            of(
                    "ECS::Service",
                    "ServiceArn",
                    id -> DescribeServicesRequest.builder()
                            .services(id)
                            .cluster(id.replaceFirst("^[^/]*/([^/]*)/.*", "$1")),
                    "services",
                    "ServiceArn Name=serviceName"),
            of(
                    "EFS::FileSystem",
                    "FileSystemId",
                    id -> DescribeFileSystemsRequest.builder().fileSystemId(id),
                    "FileSystems",
                    "FileSystemId Arn=FileSystemArn"),
            of("IAM::Role", "RoleName", id -> GetRoleRequest.builder().roleName(id), "Role", "Arn RoleId"),
            of(
                    "Logs::LogGroup",
                    "LogGroupName",
                    id -> DescribeLogGroupsRequest.builder()
                            .logGroupNamePrefix(id)
                            .limit(1),
                    "logGroups",
                    "Arn"),
            of(
                    "S3::Bucket",
                    "BucketName",
                    id -> GetBucketVersioningRequest.builder().bucket(id),
                    "",
                    ""),
            of(
                    "SecretsManager::Secret",
                    "Id",
                    id -> DescribeSecretRequest.builder().secretId(id),
                    "",
                    "Id=ARN"));

    /** What was read: the model, and the values for Fn::GetAtt. */
    public record Found(SdkPojo model, ObjectNode attributes) {}

    private static Map.Entry<String, ResourceReader> of(
            String type, String identifier, Function<String, SdkPojo> request, String path, String attributes) {
        return Map.entry("AWS::" + type, new ResourceReader(identifier, request, path, attributes));
    }

    /** Null if the type cannot be read. */
    public static @Nullable ResourceReader find(String type) {
        return BY_TYPE.get(type);
    }

    /** Null if the resource does not exist. */
    public @Nullable Found read(UnaryOperator<SdkPojo> calls, String region, String id) {
        SdkPojo response;
        try {
            response = calls.apply((SdkPojo) ((Buildable) request.apply(id)).build());
        } catch (AwsServiceException error) {
            if (error.awsErrorDetails().errorCode().matches(".*NotFound.*|NoSuch.*")) {
                return null;
            }
            throw error;
        }
        SdkPojo model = path.isEmpty()
                ? response
                : (SdkPojo) RequestMembers.values(response, path).stream()
                        .findFirst()
                        .orElse(null);
        if (model == null
                || RequestMembers.text(model, "status").equals("INACTIVE")
                || RequestMembers.valueOf(model, "DeletedDate") != null
                || !RequestMembers.texts(model, identifier.equals("Id") ? "ARN" : identifier).stream()
                        .allMatch(id::equals)) {
            return null;
        }
        ObjectNode values = identifier.equals("BucketName")
                ? S3Types.attributes(id, region)
                : JsonNodeFactory.instance.objectNode();
        Stream.of(attributes.split(" ", -1))
                .filter(each -> !each.isEmpty())
                .forEach(each -> values.put(
                        each.replaceFirst("=.*", ""), RequestMembers.text(model, each.replaceFirst(".*=", ""))));
        return new Found(model, values);
    }
}
