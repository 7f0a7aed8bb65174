package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists every difference between the resource types and AWS's schemas. */
class ResourceSchemaTest {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private record Member(String type, String word) {
        String name() {
            return word.replaceAll("[!~@]", "");
        }

        ResourceHandler handler() {
            return ResourceTypes.find(type);
        }

        boolean isProperty() {
            return !word.startsWith("@");
        }

        boolean isRequired() {
            return handler().validate(JSON.objectNode()).contains("The property " + name() + " is required.");
        }

        boolean isActedOn() {
            return isProperty()
                    && !handler().isWithoutEffect(name())
                    && handler().validate(JSON.objectNode().putNull(name())).stream()
                            .noneMatch(problem ->
                                    problem.startsWith("The property " + name() + " is not supported by Gantry."));
        }

        boolean replaces() {
            return handler().isReplacedBy(name(), with("EC2"), with("FARGATE"));
        }

        private ObjectNode with(String value) {
            return name().equals("AutoScalingGroupProvider")
                    ? JSON.objectNode().set(name(), JSON.objectNode().put("AutoScalingGroupArn", value))
                    : JSON.objectNode().put(name(), value);
        }
    }

    private final List<Member> members = new ArrayList<>();

    ResourceSchemaTest() throws IOException {
        try (var in = ResourceHandler.class.getResourceAsStream("schemas.txt")) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("AWS::"))
                    .map(line -> List.of(line.split(" ")))
                    .forEach(words ->
                            words.stream().skip(1).forEach(word -> members.add(new Member(words.getFirst(), word))));
        }
    }

    private void assertMembers(Predicate<Member> test, String expected) {
        assertThat(members.stream().filter(test).map(each -> each.type().replaceFirst(".*::", "") + '.' + each.name()))
                .containsExactlyInAnyOrder(expected.strip().split("\\s+"));
    }

    @Test
    void everyTypeButThoseOfTheCdkHasASchema() {
        assertThat(ResourceTypes.names())
                .filteredOn(type -> !type.matches("(Custom|AWS::CDK)::.*"))
                .hasSameElementsAs(members.stream().map(Member::type).toList());
    }

    @Test
    void onlyGeneratedNamesAndPropertiesWithoutEffectBecomeOptional() {
        assertMembers(
                each -> each.word().contains("!") && !each.isRequired(),
                "EventBus.Name DeliveryDestination.Name DeliverySource.Name Function.Code Function.Role");
    }

    @Test
    void propertiesWithoutASupportedAlternativeBecomeRequired() {
        assertMembers(each -> each.isProperty() && !each.word().contains("!") && each.isRequired(), """
                Stack.TemplateURL NatGateway.SubnetId Subnet.CidrBlock
                VPC.CidrBlock VPCEndpoint.ServiceName ListenerRule.ListenerArn
                VPCGatewayAttachment.InternetGatewayId HostedZone.Name PrivateDnsNamespace.Vpc
                Connection.AuthParameters Connection.AuthorizationType
                """);
    }

    @Test
    void someChangesAreMadeInPlaceOrRejectedInsteadOfReplacing() {
        assertMembers(each -> each.isActedOn() && each.word().endsWith("~") && !each.replaces(), """
                SubnetNetworkAclAssociation.NetworkAclId SubnetRouteTableAssociation.RouteTableId
                VPCGatewayAttachment.VpcId ExpressGatewayService.Tags ExperimentTemplate.Tags KeyPair.Tags Service.DeploymentController
                CustomResource.ServiceToken Bucket.ObjectLockEnabled DBInstance.Port
                """);
    }

    @Test
    void changesThatNoServedOperationMakesReplace() {
        assertMembers(each -> each.isActedOn() && !each.word().endsWith("~") && each.replaces(), """
                VPC.InstanceTenancy Instance.InstanceType Instance.UserData UserToGroupAddition.GroupName CapacityProvider.AutoScalingGroupProvider
                Delivery.FieldDelimiter Schedule.GroupName CacheCluster.TransitEncryptionEnabled
                DBCluster.Engine DBCluster.MasterUsername DBInstance.DBSnapshotIdentifier DBInstance.Engine
                DBInstance.RestoreTime DBInstance.SourceDBInstanceIdentifier DBInstance.SourceDbiResourceId DBInstance.UseLatestRestorableTime
                """);
    }

    @Test
    void attributesWithoutAValueAreRejected() {
        assertMembers(each -> !each.isProperty() && !each.handler().hasAttribute(each.name()), """
                Stack.ChangeSetId Stack.CreationTime Stack.LastUpdateTime Stack.Outputs Stack.ParentId
                Stack.RootId Stack.StackStatus NatGateway.AutoProvisionZones NatGateway.AutoScalingIps
                NatGateway.RouteTableId Subnet.BlockPublicAccessStates Subnet.OutpostArn
                VPCCidrBlock.IpSource VPCCidrBlock.Ipv6AddressAttribute EventBus.Policy Instance.State SubnetCidrBlock.IpSource SubnetCidrBlock.Ipv6AddressAttribute VPCPeeringConnection.MultipathResilienceStatus
                ExpressGatewayService.ActiveConfigurations ExpressGatewayService.ECSManagedResourceArns
                ExpressGatewayService.Status Function.SnapStartResponse Table.StreamArn
                DeliverySource.Status DeliverySource.StatusReason
                CacheCluster.ConfigurationEndpoint CacheCluster.RedisEndpoint ReplicationGroup.ConfigurationEndPoint
                ReplicationGroup.EffectiveDurability ReplicationGroup.PrimaryEndPoint ReplicationGroup.ReadEndPoint
                ReplicationGroup.ReaderEndPoint DBCluster.Endpoint DBCluster.ReadEndpoint DBCluster.StorageEncryptionType
                DBCluster.StorageThroughput DBInstance.AutomaticRestartTime DBInstance.CertificateDetails
                DBInstance.DBSystemId DBInstance.Endpoint DBInstance.IsStorageConfigUpgradeAvailable
                DBInstance.LatestRestorableTime DBInstance.ListenerEndpoint DBInstance.PercentProgress
                DBInstance.ReadReplicaDBClusterIdentifiers DBInstance.ReadReplicaDBInstanceIdentifiers
                DBInstance.ResumeFullAutomationModeTime DBInstance.SecondaryAvailabilityZone DBInstance.StatusInfos
                DBInstance.StorageOperationPercentProgress DBInstance.StorageOperationStatus
                """);
    }

    @Test
    void aPublishedPropertyIsUnsupportedAndAnyOtherUnknown() {
        ObjectNode topic = JSON.objectNode().put("MaximumMessageSize", 1024).put("Size", 1);
        assertThat(ResourceTypes.find("AWS::SNS::Topic").validate(topic))
                .containsExactly(
                        "The property MaximumMessageSize is not supported by Gantry. (The operator can accept it without effect: gantry waivers add AWS::SNS::Topic.MaximumMessageSize)",
                        "The property Size is not known.");
    }

    @Test
    void identifiersAreAttributes() {
        var stack = new TestStack();
        stack.node.tls.update(CertificateAuthority.generate(stack.node.time.now()), TlsMode.OFF);
        stack.deploy("""
                Cert: {Type: AWS::CertificateManager::Certificate, Properties: {DomainName: a.example.com}}
                Rule: {Type: AWS::Events::Rule, Properties: {Name: hourly, ScheduleExpression: rate(1 hour)}}
                Handle: {Type: AWS::CloudFormation::WaitConditionHandle}
                """, "Cert.CertificateArn", "Rule.RuleName", "Handle.Id");
        assertThat(stack.attribute("Cert.CertificateArn")).isEqualTo(stack.id("Cert"));
        assertThat(stack.attribute("Rule.RuleName")).isEqualTo("hourly");
        assertThat(stack.attribute("Handle.Id")).isEqualTo(stack.id("Handle"));
    }
}
