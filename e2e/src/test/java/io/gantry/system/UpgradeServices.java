package io.gantry.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** Resources of the services besides ECS that an installation of release 0.2.0 or 0.3.0 has. */
final class UpgradeServices {
    private static final String NAME = "kept";
    private static final String TRUST = """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Principal": {"Service": "ecs-tasks.amazonaws.com"}, "Action": "sts:AssumeRole"}]}""";
    private static final String POLICY = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "ecs:*", "Resource": "*"}]}""";

    private final UpgradeInstallation site;
    private final String zone;

    /** Null for release 0.2.0, which has no KMS. */
    private final SdkBytes ciphertext;

    UpgradeServices(UpgradeInstallation site, String release) {
        this.site = site;
        IamClient iam = site.client(IamClient.builder(), "n1");
        iam.createRole(r -> r.roleName("api").assumeRolePolicyDocument(TRUST));
        iam.putRolePolicy(r -> r.roleName("api").policyName(NAME).policyDocument(POLICY));
        site.client(SsmClient.builder(), "n1")
                .putParameter(r -> r.name(NAME).type("SecureString").value("café"));
        site.client(SecretsManagerClient.builder(), "n1")
                .createSecret(r -> r.name(NAME).secretString("secret"));
        s3("n1").createBucket(r -> r.bucket(NAME));
        s3("n1").putObject(r -> r.bucket(NAME).key("a/b"), RequestBody.fromString("content"));
        CloudWatchLogsClient logs = site.client(CloudWatchLogsClient.builder(), "n1");
        logs.createLogGroup(r -> r.logGroupName(NAME));
        logs.createLogStream(r -> r.logGroupName(NAME).logStreamName(NAME));
        var event = InputLogEvent.builder()
                .message("line")
                .timestamp(System.currentTimeMillis())
                .build();
        logs.putLogEvents(r -> r.logGroupName(NAME).logStreamName(NAME).logEvents(event));
        site.client(EcrClient.builder(), "n1").createRepository(r -> r.repositoryName(NAME));
        site.client(SnsClient.builder(), "n1").createTopic(r -> r.name(NAME));
        zone = site.client(Route53Client.builder(), "n1")
                .createHostedZone(r -> r.name("example.test").callerReference(NAME))
                .hostedZone()
                .id();
        KmsClient kms = site.client(KmsClient.builder(), "n1");
        ciphertext = release.equals("0.2.0")
                ? null
                : kms.encrypt(r -> r.keyId(kms.createKey().keyMetadata().keyId())
                                .plaintext(SdkBytes.fromUtf8String("plain")))
                        .ciphertextBlob();
    }

    private S3Client s3(String node) {
        return site.client(S3Client.builder().forcePathStyle(true), node);
    }

    /** What a node reports of them, and of the networks and load balancers. */
    List<Object> read(String node) {
        IamClient iam = site.client(IamClient.builder(), node);
        Ec2Client ec2 = site.client(Ec2Client.builder(), node);
        var elb = site.client(ElasticLoadBalancingV2Client.builder(), node);
        var found = new ArrayList<Object>(List.of(
                iam.getRole(r -> r.roleName("api")).role(),
                iam.getRolePolicy(r -> r.roleName("api").policyName(NAME)).policyDocument(),
                site.client(SsmClient.builder(), node)
                        .getParameter(r -> r.name(NAME).withDecryption(true))
                        .parameter(),
                site.client(SecretsManagerClient.builder(), node)
                        .getSecretValue(r -> r.secretId(NAME))
                        .secretString(),
                s3(node).listObjectsV2(r -> r.bucket(NAME)).contents(),
                s3(node).getObjectAsBytes(r -> r.bucket(NAME).key("a/b")).asUtf8String(),
                site.client(CloudWatchLogsClient.builder(), node)
                        .getLogEvents(r -> r.logGroupName(NAME).logStreamName(NAME))
                        .events(),
                site.client(EcrClient.builder(), node).describeRepositories().repositories(),
                site.client(SnsClient.builder(), node).listTopics().topics(),
                site.client(Route53Client.builder(), node)
                        .listResourceRecordSets(r -> r.hostedZoneId(zone))
                        .resourceRecordSets(),
                // Release 0.2.0 leaves this list out, and later ones send it empty.
                ec2.describeVpcs().vpcs().stream()
                        .map(vpc -> vpc.copy(
                                b -> b.ipv6CidrBlockAssociationSet(List.copyOf(vpc.ipv6CidrBlockAssociationSet()))))
                        .toList(),
                Set.copyOf(ec2.describeSecurityGroups().securityGroups()),
                Set.copyOf(elb.describeTargetGroups().targetGroups())));
        for (var balancer : elb.describeLoadBalancers().loadBalancers()) {
            found.addAll(List.of(
                    balancer.loadBalancerArn(),
                    balancer.dnsName(),
                    elb.describeListeners(r -> r.loadBalancerArn(balancer.loadBalancerArn()))
                            .listeners()));
        }
        if (ciphertext != null) {
            found.add(site.client(KmsClient.builder(), node)
                    .decrypt(r -> r.ciphertextBlob(ciphertext))
                    .plaintext());
        }
        return found;
    }
}
