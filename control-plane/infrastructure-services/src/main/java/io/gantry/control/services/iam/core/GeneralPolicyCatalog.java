package io.gantry.control.services.iam.core;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The AWS managed policies for job functions and for the services around ECS. */
final class GeneralPolicyCatalog {
    static final String ECR_PULL =
            "ecr:GetAuthorizationToken BatchCheckLayerAvailability GetDownloadUrlForLayer BatchGetImage";

    private static final String ECR_READ = ECR_PULL
            + " GetRepositoryPolicy DescribeRepositories ListImages DescribeImages GetLifecyclePolicy GetLifecyclePolicyPreview ListTagsForResource DescribeImageScanFindings";
    private static final String LOGS_READ =
            "logs:Describe* Get* List* StartQuery StopQuery TestMetricFilter FilterLogEvents StartLiveTail StopLiveTail";
    private static final String IAM_READ = "iam:Get* List* SimulateCustomPolicy SimulatePrincipalPolicy";
    private static final String STACKS_READ =
            "cloudformation:Describe* EstimateTemplateCost Get* List* ValidateTemplate Detect*";
    private static final String XRAY_WRITE =
            "xray:PutTraceSegments PutTelemetryRecords GetSamplingRules GetSamplingTargets GetSamplingStatisticSummaries";

    private GeneralPolicyCatalog() {}

    /** Declares a policy by its path and name, as they follow {@code policy/} in its ARN. */
    static ManagedPolicy policy(String pathAndName, Allow... statements) {
        return policy(pathAndName, Allow.document(statements));
    }

    static ManagedPolicy policy(String pathAndName, String document) {
        int start = pathAndName.lastIndexOf('/') + 1;
        String id = String.format(Locale.ROOT, "ANPAAWS%014X", pathAndName.hashCode());
        return new ManagedPolicy(
                        pathAndName.substring(start), '/' + pathAndName.substring(0, start), id, null, List.of(), 0, 0)
                .plusVersion(document, 0, true);
    }

    static List<ManagedPolicy> all() {
        return Stream.of(jobFunctions(), logsAndMetrics(), secretsAndImages(), others())
                .flatMap(List::stream)
                .toList();
    }

    private static List<ManagedPolicy> jobFunctions() {
        return List.of(
                policy("AdministratorAccess", Allow.of("*")),
                // Operator calls can create keys that have all permissions.
                policy(
                        "PowerUserAccess",
                        Allow.allExcept("iam:* organizations:* account:* gantry:*"),
                        Allow.of("iam:CreateServiceLinkedRole DeleteServiceLinkedRole ListRoles")),
                policy(
                        "ReadOnlyAccess",
                        Allow.of(
                                IAM_READ,
                                LOGS_READ,
                                STACKS_READ,
                                ReadActions.PATTERNS.strip().replace('\n', ' '))),
                policy("IAMFullAccess", Allow.of("iam:*")),
                policy("IAMReadOnlyAccess", Allow.of(IAM_READ)));
    }

    private static List<ManagedPolicy> logsAndMetrics() {
        return List.of(
                policy("CloudWatchLogsFullAccess", Allow.of("logs:*")),
                policy("CloudWatchLogsReadOnlyAccess", Allow.of(LOGS_READ)),
                policy(
                        "CloudWatchFullAccess",
                        Allow.of(
                                "autoscaling:Describe* cloudwatch:* logs:* sns:* iam:GetPolicy GetPolicyVersion GetRole")),
                policy(
                        "CloudWatchAgentServerPolicy",
                        Allow.of(
                                "cloudwatch:PutMetricData ec2:DescribeVolumes DescribeTags",
                                "logs:PutLogEvents PutRetentionPolicy DescribeLogStreams DescribeLogGroups CreateLogStream CreateLogGroup",
                                XRAY_WRITE),
                        Allow.of("ssm:GetParameter").on("arn:aws:ssm:*:*:parameter/AmazonCloudWatch-*")),
                policy("AWSXRayDaemonWriteAccess", Allow.of(XRAY_WRITE)),
                policy(
                        "service-role/AWSLambdaBasicExecutionRole",
                        Allow.of("logs:CreateLogGroup CreateLogStream PutLogEvents")));
    }

    private static List<ManagedPolicy> secretsAndImages() {
        return List.of(
                policy(
                        "AmazonSSMFullAccess",
                        Allow.of(
                                "ssm:* ec2messages:* logs:* cloudwatch:PutMetricData ec2:DescribeInstanceStatus",
                                EcsPolicyCatalog.CHANNELS)),
                policy("AmazonSSMReadOnlyAccess", Allow.of("ssm:Describe* Get* List*")),
                ssmManagedInstanceCore(),
                secretsManagerReadWrite(),
                policy(
                        "AmazonEC2ContainerRegistryPullOnly",
                        Allow.of(
                                "ecr:GetAuthorizationToken BatchGetImage GetDownloadUrlForLayer BatchImportUpstreamImage")),
                policy("AmazonEC2ContainerRegistryReadOnly", Allow.of(ECR_READ)),
                policy(
                        "AmazonEC2ContainerRegistryPowerUser",
                        Allow.of(ECR_READ, "InitiateLayerUpload UploadLayerPart CompleteLayerUpload PutImage")),
                policy("AmazonEC2ContainerRegistryFullAccess", Allow.of("ecr:*")));
    }

    private static ManagedPolicy ssmManagedInstanceCore() {
        return policy(
                "AmazonSSMManagedInstanceCore",
                Allow.of(
                        "ssm:DescribeAssociation GetDeployablePatchSnapshotForInstance GetDocument DescribeDocument",
                        "GetManifest GetParameter GetParameters ListAssociations ListInstanceAssociations",
                        "PutInventory PutComplianceItems PutConfigurePackageResult UpdateAssociationStatus",
                        "UpdateInstanceAssociationStatus UpdateInstanceInformation",
                        EcsPolicyCatalog.CHANNELS,
                        "ec2messages:AcknowledgeMessage DeleteMessage FailMessage GetEndpoint GetMessages SendReply"));
    }

    private static ManagedPolicy secretsManagerReadWrite() {
        return policy(
                "SecretsManagerReadWrite",
                Allow.of(
                        "secretsmanager:* ec2:DescribeSecurityGroups DescribeSubnets DescribeVpcs",
                        "kms:DescribeKey ListAliases ListKeys",
                        "lambda:ListFunctions rds:DescribeDBClusters DescribeDBInstances"),
                Allow.of("lambda:AddPermission CreateFunction GetFunction InvokeFunction UpdateFunctionConfiguration")
                        .on("arn:aws:lambda:*:*:function:SecretsManager*"));
    }

    private static List<ManagedPolicy> others() {
        return List.of(
                policy("AmazonEC2FullAccess", Allow.of("ec2:* elasticloadbalancing:* cloudwatch:* autoscaling:*")),
                policy(
                        "AmazonEC2ReadOnlyAccess",
                        Allow.of(
                                "ec2:Describe* elasticloadbalancing:Describe* autoscaling:Describe*",
                                "cloudwatch:ListMetrics GetMetricStatistics Describe*")),
                policy("AmazonS3FullAccess", Allow.of("s3:*")),
                policy("AmazonS3ReadOnlyAccess", Allow.of("s3:Get* List* Describe*")),
                policy("AWSCloudFormationFullAccess", Allow.of("cloudformation:*")),
                policy("AWSCloudFormationReadOnlyAccess", Allow.of(STACKS_READ)),
                loadBalancingServiceRolePolicy(),
                autoScalingServiceRolePolicy());
    }

    private static ManagedPolicy loadBalancingServiceRolePolicy() {
        return policy(
                "aws-service-role/AWSElasticLoadBalancingServiceRolePolicy",
                Allow.of(
                        "ec2:DescribeAddresses DescribeInstances DescribeNetworkInterfaces DescribeSubnets",
                        "DescribeSecurityGroups DescribeVpcs DescribeInternetGateways CreateSecurityGroup",
                        "CreateNetworkInterface DeleteNetworkInterface ModifyNetworkInterfaceAttribute",
                        "AllocateAddress AssociateAddress DisassociateAddress ReleaseAddress"));
    }

    private static ManagedPolicy autoScalingServiceRolePolicy() {
        return policy(
                "aws-service-role/AutoScalingServiceRolePolicy",
                Allow.of(
                        "ec2:CreateTags DeleteTags Describe* RunInstances StartInstances StopInstances TerminateInstances",
                        "elasticloadbalancing:Register* Deregister* Describe*",
                        "cloudwatch:DeleteAlarms DescribeAlarms GetMetricData PutMetricAlarm"),
                Allow.of("iam:PassRole").when("StringLike", "iam:PassedToService", "ec2.amazonaws.com*"));
    }
}
