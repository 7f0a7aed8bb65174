package io.gantry.control.services.iam.core;

import static io.gantry.control.services.iam.core.GeneralPolicyCatalog.policy;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The AWS managed policies for the roles of experiments, with their actions on the services that Gantry has. */
@NullMarked
final class FisPolicyCatalog {
    private static final String PREFIX = "service-role/AWSFaultInjectionSimulator";
    private static final Allow COMMANDS = Allow.of("ssm:SendCommand ListCommands CancelCommand");
    private static final Allow TAGS = Allow.of("tag:GetResources");

    private FisPolicyCatalog() {}

    static List<ManagedPolicy> all() {
        return List.of(
                policy(
                        PREFIX + "ECSAccess",
                        Allow.of(
                                "ecs:DescribeClusters ListContainerInstances DescribeContainerInstances DescribeTasks ListTasks StopTask UpdateContainerInstancesState ec2:DescribeInstances DescribeSubnets"),
                        COMMANDS,
                        TAGS),
                policy(
                        PREFIX + "EC2Access",
                        Allow.of(
                                "ec2:DescribeInstances RebootInstances StartInstances StopInstances TerminateInstances"),
                        COMMANDS),
                policy(
                        PREFIX + "NetworkAccess",
                        Allow.of("ec2:DescribeVpcs DescribeSubnets DescribeNetworkAcls ReplaceNetworkAclAssociation"),
                        TAGS),
                policy(
                        PREFIX + "RDSAccess",
                        Allow.of("rds:FailoverDBCluster RebootDBInstance DescribeDBClusters DescribeDBInstances"),
                        TAGS),
                policy(PREFIX + "SSMAccess", COMMANDS));
    }
}
