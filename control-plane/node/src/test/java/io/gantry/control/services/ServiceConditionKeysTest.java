package io.gantry.control.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gantry.common.table.BundledTable;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.aws.api.Operation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

/** A Deny on a service's condition key applies where AWS's value matches, and where Gantry has no value. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class ServiceConditionKeysTest {
    private static final String DENIED = "explicit deny";

    private final TestNode node = new TestNode();

    private <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C deniedIf(
            B builder, String operator, String key, String value) {
        String condition = "{\"%s\": {\"%s\": \"%s\"}}".formatted(operator, key, value);
        return node.client(builder, TestNode.REGION, TestUsers.deniedIf(node, "*", condition));
    }

    /** The call is denied under a Deny of this value, and not under one of any other. */
    private <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> void assertKey(
            Supplier<B> builder, String key, String value, Consumer<C> call) {
        C denied = deniedIf(builder.get(), "StringEquals", key, value);
        C allowed = deniedIf(builder.get(), "StringEquals", key, value + "-other");

        assertThatThrownBy(() -> call.accept(denied), key).hasMessageContaining(DENIED);
        assertThat(String.valueOf(catchThrowable(() -> call.accept(allowed))))
                .as(key)
                .doesNotContain(DENIED);
    }

    @Test
    void cachesHaveTheirSettingsAndDefaults() {
        Consumer<ElastiCacheClient> create = c -> c.createReplicationGroup(r -> r.replicationGroupId("g")
                .replicationGroupDescription("g")
                .cacheParameterGroupName("p")
                .authToken("t"));

        assertKey(ElastiCacheClient::builder, "elasticache:CacheParameterGroupName", "p", create);
        assertKey(ElastiCacheClient::builder, "elasticache:AuthTokenEnabled", "true", create);
        assertKey(ElastiCacheClient::builder, "elasticache:MultiAZEnabled", "false", create);
        assertKey(ElastiCacheClient::builder, "elasticache:SnapshotRetentionLimit", "0", create);
        assertKey(
                ElastiCacheClient::builder,
                "elasticache:TransitEncryptionEnabled",
                "false",
                c -> c.modifyReplicationGroup(r -> r.replicationGroupId("g").transitEncryptionEnabled(false)));
    }

    @Test
    void tasksHaveTheirSizesPrivilegesAndCapacity() {
        Consumer<EcsClient> register = c -> c.registerTaskDefinition(r -> r.family("f")
                .cpu("1 vCPU")
                .memory("2 GB")
                .containerDefinitions(
                        d -> d.name("a").image("a"), d -> d.name("b").image("b").privileged(true)));

        assertKey(EcsClient::builder, "ecs:privileged", "true", register);
        assertKey(EcsClient::builder, "ecs:task-cpu", "1024", register);
        assertKey(
                EcsClient::builder,
                "ecs:task-memory",
                "2048",
                c -> c.createService(r -> r.serviceName("s").taskDefinition("f")));
        assertKey(
                EcsClient::builder,
                "ecs:task-cpu",
                "4096",
                c -> c.runTask(r -> r.taskDefinition("f").overrides(o -> o.cpu("4096"))));
        assertKey(
                EcsClient::builder,
                "ecs:capacity-provider",
                "arn:aws:ecs:us-east-1:123456789012:capacity-provider/FARGATE",
                c -> c.runTask(
                        r -> r.taskDefinition("f").capacityProviderStrategy(s -> s.capacityProvider("FARGATE"))));
        assertKey(
                EcsClient::builder,
                "ecs:auto-assign-public-ip",
                "true",
                c -> c.updateService(r -> r.service("s")
                        .networkConfiguration(
                                n -> n.awsvpcConfiguration(v -> v.subnets("s").assignPublicIp("ENABLED")))));
    }

    @Test
    void ec2HasTheKeysOfRequestsTemplatesAndResources() {
        Ec2Client ec2 = node.client(Ec2Client.builder());
        String volume = ec2.createVolume(
                        r -> r.availabilityZone("us-east-1a").size(7).volumeType("gp3"))
                .volumeId();
        ec2.createLaunchTemplate(r -> r.launchTemplateName("web").launchTemplateData(d -> d.instanceType("m5.large")));
        Consumer<Ec2Client> launch =
                c -> c.runInstances(r -> r.minCount(1).maxCount(1).launchTemplate(t -> t.launchTemplateName("web")));

        assertKey(Ec2Client::builder, "ec2:InstanceType", "m5.large", launch);
        assertKey(Ec2Client::builder, "ec2:MetadataHttpTokens", "optional", launch);
        assertKey(
                Ec2Client::builder,
                "ec2:Encrypted",
                "false",
                c -> c.createVolume(r -> r.availabilityZone("us-east-1a").size(1)));
        assertKey(Ec2Client::builder, "ec2:VolumeSize", "7", c -> c.deleteVolume(r -> r.volumeId(volume)));
        assertKey(Ec2Client::builder, "ec2:Region", "us-east-1", Ec2Client::describeVpcs);
    }

    @Test
    void otherServicesHaveTheirKeys() {
        assertKey(
                ElasticLoadBalancingV2Client::builder,
                "elasticloadbalancing:Scheme",
                "internet-facing",
                c -> c.createLoadBalancer(r -> r.name("b")));
        assertKey(
                SecretsManagerClient::builder,
                "secretsmanager:ForceDeleteWithoutRecovery",
                "true",
                c -> c.deleteSecret(r -> r.secretId("s").forceDeleteWithoutRecovery(true)));
        Consumer<AutoScalingClient> update = c -> c.updateAutoScalingGroup(r -> r.autoScalingGroupName("g")
                .vpcZoneIdentifier("subnet-1, subnet-2")
                .launchTemplate(t -> t.version("$Latest")));
        assertKey(AutoScalingClient::builder, "autoscaling:VPCZoneIdentifiers", "subnet-2", update);
        assertKey(AutoScalingClient::builder, "autoscaling:LaunchTemplateVersionSpecified", "false", update);
        assertKey(S3Client::builder, "s3:authType", "REST-HEADER", S3Client::listBuckets);
        assertKey(
                S3Client::builder,
                "s3:x-amz-object-ownership",
                "ObjectWriter",
                c -> c.createBucket(r -> r.bucket("bucket").objectOwnership("ObjectWriter")));
    }

    @Test
    void aDenyOnAnUnknownKeyAppliesWhereAwsSetsIt() {
        var user = deniedIf(
                SecretsManagerClient.builder(), "ArnEquals", "secretsmanager:KmsKeyArn", "arn:aws:kms:*:*:key/1");

        assertThatThrownBy(() -> user.createSecret(r -> r.name("s").kmsKeyId("alias/k")))
                .hasMessageContaining(DENIED)
                .hasMessageContaining("no value for secretsmanager:KmsKeyArn");
        assertThat(user.listSecrets().secretList()).isEmpty();
    }

    @Test
    void aKeyThatAwsLeavesUnsetStaysAbsent() {
        var user = deniedIf(
                SecretsManagerClient.builder(), "StringEquals", "secretsmanager:SecretPrimaryRegion", "us-east-1");
        user.createSecret(r -> r.name("s").secretString("v"));

        assertThat(user.getSecretValue(r -> r.secretId("s")).secretString()).isEqualTo("v");
    }

    @Test
    void eachDeclaredKeyNamesMembersOfAServedOperation() {
        for (List<String> row : BundledTable.rows(Operation.class, "member-conditions.txt", " ")) {
            String service = row.getFirst().split(":", 2)[0];
            List<SdkPojo> requests = node.catalog.operations().stream()
                    .filter(each -> each.action().startsWith(service + ':')
                            && each.name().matches("(?i)" + row.get(1)))
                    .map(each -> (SdkPojo) ReflectionSupport.invokeMethod(
                            ReflectionSupport.findMethod(each.type(), "builder").orElseThrow(), null))
                    .toList();

            assertThat(requests).as("%s", row).isNotEmpty();
            row.stream()
                    .skip(2)
                    .filter(source -> source.matches("\\w.*"))
                    .forEach(source -> assertThat(requests)
                            .as("%s of %s", source, row)
                            .anyMatch(request -> hasPath(request, source.split("[~,]", 2)[0])));
        }
    }

    private static boolean hasPath(SdkPojo model, String path) {
        String[] parts = path.split("\\.", 2);
        for (SdkField<?> field : model.sdkFields()) {
            if (field.memberName().equalsIgnoreCase(parts[0])) {
                SdkField<?> element = field.getOptionalTrait(ListTrait.class)
                        .<SdkField<?>>map(ListTrait::memberFieldInfo)
                        .orElse(field);
                return parts.length == 1 || hasPath(element.constructor().get(), parts[1]);
            }
        }
        return false;
    }
}
