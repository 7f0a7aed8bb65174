package io.gantry.control.services.cloudformation.deployment;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.CallTokens;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.cloudformation.core.StackOperation;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.TemplateException;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksResponse;
import software.amazon.awssdk.services.ec2.model.AvailabilityZone;
import software.amazon.awssdk.services.ec2.model.DescribeAvailabilityZonesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAvailabilityZonesResponse;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeVpcsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcsResponse;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import software.amazon.awssdk.services.ssm.model.GetParameterRequest;
import software.amazon.awssdk.services.ssm.model.GetParameterResponse;

/** Calls operations as a stack's role, or else as the caller of its operation. Blocks. */
public record StackCalls(NodeContext node, Identity identity, String stackId) {
    public static final String SERVICE = "cloudformation.amazonaws.com";

    private static final ServiceRoles ROLES = new ServiceRoles(SERVICE);

    /** Throws if the role does not exist, or does not trust CloudFormation. */
    public static StackCalls of(NodeContext node, AccountRegion region, String stackId, StackOperation operation) {
        String role = operation.roleArn();
        State iam = IamState.of(node.replica().state(), region.account());
        if (role != null && IamState.findByArn(iam, IamState.ROLES, region.account(), role) == null) {
            throw AwsErrors.of(StackState.VALIDATION_ERROR, "Role %s is invalid or cannot be assumed".formatted(role));
        }
        Identity identity = ROLES.of(node, region, role, stackId, operation.principal());

        return new StackCalls(node, identity, stackId);
    }

    /** The stack whose resource makes a call; null if a client makes it. */
    public static @Nullable StackRow callingStack(Caller caller, View state) {
        String token = caller.header(CallTokens.INVOCATION);
        if (token == null || !caller.identity().accessKey().equals(SERVICE)) {
            return null;
        }
        return state.get(StackState.ACTIVE).keys("", _ -> true).stream()
                .filter(key -> token.startsWith(uuid(key)))
                .findFirst()
                .map(key -> state.get(StackState.STACKS, key))
                .orElse(null);
    }

    private static String uuid(String stack) {
        return stack.substring(stack.lastIndexOf('/') + 1);
    }

    /** Equal requests with the same token, which starts with their change's, take effect once. */
    public SdkPojo call(SdkPojo request, String token) {
        return node.calls().callBlocking(identity, request, SdkPojo.class, uuid(stackId) + '/' + token);
    }

    /** The value of a plain parameter; null if there is none. */
    public @Nullable String parameter(String name) {
        try {
            return parameter(name, false);
        } catch (AwsServiceException error) {
            if (error.awsErrorDetails().errorCode().matches("Parameter(Version)?NotFound")) {
                return null;
            }
            throw error;
        }
    }

    private String parameter(String name, boolean secure) {
        var found = read(
                        GetParameterRequest.builder()
                                .name(name)
                                .withDecryption(secure)
                                .build(),
                        GetParameterResponse.class)
                .parameter();
        if (!secure && found.typeAsString().equals("SecureString")) {
            throw new TemplateException(
                    "Parameters [%s] referenced by template have types not supported by CloudFormation."
                            .formatted(name));
        }
        return found.value();
    }

    public String resolve(DynamicReference reference) {
        return switch (reference) {
            case DynamicReference.Ssm ssm -> {
                String value = ssm.secure() ? parameter(ssm.name(), true) : parameter(ssm.name());
                if (value == null) {
                    throw new TemplateException("Parameters: [ssm:%s] cannot be found.".formatted(ssm.name()));
                }
                yield value;
            }
            case DynamicReference.Secret secret -> {
                String value = secretString(secret);
                if (value == null) {
                    throw new TemplateException("The secret %s has no SecretString.".formatted(secret.secretId()));
                }
                yield value;
            }
        };
    }

    private @Nullable String secretString(DynamicReference.Secret secret) {
        var request = GetSecretValueRequest.builder()
                .secretId(secret.secretId())
                .versionStage(secret.versionStage())
                .versionId(secret.versionId())
                .build();
        return read(request, GetSecretValueResponse.class).secretString();
    }

    private Identity in(String region) {
        return new Identity(
                identity.accessKey(),
                region.isEmpty() ? identity.region() : region,
                "",
                identity.role(),
                identity.owner());
    }

    String stackOutput(String stackName, String outputName, String region) {
        return node
                .calls()
                .callBlocking(
                        in(region),
                        DescribeStacksRequest.builder().stackName(stackName).build(),
                        DescribeStacksResponse.class,
                        null)
                .stacks()
                .stream()
                .flatMap(stack -> stack.outputs().stream())
                .filter(output -> output.outputKey().equals(outputName))
                .findFirst()
                .orElseThrow(
                        () -> new TemplateException("The stack %s has no output %s.".formatted(stackName, outputName)))
                .outputValue();
    }

    /** Null for a type that rules cannot read. */
    @Nullable Map<String, String> accountValues(String type, String attribute) {
        var rows = new TreeMap<String, SdkPojo>();
        switch (type) {
            case "AWS::EC2::VPC::Id" ->
                read(DescribeVpcsRequest.builder().build(), DescribeVpcsResponse.class)
                        .vpcs()
                        .forEach(each -> rows.put(each.vpcId(), each));
            case "AWS::EC2::Subnet::Id" ->
                read(DescribeSubnetsRequest.builder().build(), DescribeSubnetsResponse.class)
                        .subnets()
                        .forEach(each -> rows.put(each.subnetId(), each));
            case "AWS::EC2::SecurityGroup::Id" ->
                read(DescribeSecurityGroupsRequest.builder().build(), DescribeSecurityGroupsResponse.class)
                        .securityGroups()
                        .forEach(each -> rows.put(each.groupId(), each));
            default -> {
                return null;
            }
        }
        var values = new TreeMap<String, String>();
        rows.forEach((id, row) -> values.put(
                id,
                switch (attribute) {
                    case "DefaultNetworkAcl" -> VpcRows.defaultAclId(id);
                    case "DefaultSecurityGroup" -> VpcRows.defaultGroupId(id);
                    default ->
                        attribute.startsWith("Tags.")
                                ? RequestMembers.tags(row).getOrDefault(attribute.substring("Tags.".length()), "")
                                : RequestMembers.text(row, attribute);
                }));
        return values;
    }

    public List<String> zones(String region) {
        return node
                .calls()
                .callBlocking(
                        in(region),
                        DescribeAvailabilityZonesRequest.builder().build(),
                        DescribeAvailabilityZonesResponse.class,
                        null)
                .availabilityZones()
                .stream()
                .map(AvailabilityZone::zoneName)
                .toList();
    }

    public SdkPojo read(SdkPojo request) {
        return read(request, SdkPojo.class);
    }

    private <R extends SdkPojo> R read(SdkPojo request, Class<R> response) {
        return node.calls().callBlocking(identity, request, response, null);
    }
}
