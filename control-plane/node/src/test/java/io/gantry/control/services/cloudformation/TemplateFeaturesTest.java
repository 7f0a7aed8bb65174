package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.s3.S3Client;

/** Transforms, functions that read the account, and skipped resources. */
final class TemplateFeaturesTest {
    private static final String LOGS = "Resources: {Logs: {Type: AWS::Logs::LogGroup}}\n";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);

    @Test
    void aLoopFollowsItsParameter() {
        String template = """
Transform: AWS::LanguageExtensions
Parameters: {Names: {Type: CommaDelimitedList}}
Resources:
  Fn::ForEach::Groups: [Name, !Ref Names, {'Log&{Name}': {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: !Sub '${AWS::StackName}/${Name}'}}}]
Outputs:
  Fn::ForEach::Names: [Name, !Ref Names, {'Of&{Name}': {Value: {Ref: !Sub 'Log&{Name}'}}}]
  Json: {Value: {Fn::ToJsonString: {count: {Fn::Length: !Ref Names}}}}
""";
        assertThat(stacks.deploy("s", template, "Names=a-1,b").succeeded().outputs())
                .isEqualTo(Map.of("Ofa1", "s/a-1", "Ofb", "s/b", "Json", "{\"count\":2}"));
        assertThat(stacks.deploy("s", template, "Names=b").succeeded().ids()).containsOnlyKeys("Logb");
        assertThatThrownBy(() -> stacks.deploy("s", template, "Names=b")).hasMessageContaining("No updates");
        assertThatThrownBy(() -> stacks.deploy("s", template, "Names=b,b")).hasMessageContaining("Logb twice");
    }

    @Test
    void nestedLoopsAreBounded() {
        String loops = "{Fn::ForEach::L: [X, [a, b, c, d, e, f, g, h], ".repeat(30) + "{}" + "]}".repeat(30);
        assertThatThrownBy(() -> stacks.deploy("s", "Transform: AWS::LanguageExtensions\nResources: " + loops))
                .hasMessageContaining("exceeds");
    }

    @Test
    void anApplicationIsANestedStackAndAnotherStackReadsItsOutput() {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("code"));
        s3.putObject(
                r -> r.bucket("code").key("app"),
                RequestBody.fromString(LOGS + "Outputs: {Name: {Value: first}, Name: {Value: last}}"));
        stacks.deploy("a", """
Transform: [AWS::Serverless-2016-10-31]
Resources: {App: {Type: AWS::Serverless::Application, Properties: {Location: 's3://code/app'}}}
Outputs: {Name: {Value: !GetAtt App.Outputs.Name}}
""").succeeded();
        String reader = LOGS + "Outputs: {Read: {Value: {Fn::GetStackOutput: {StackName: a, OutputName: Name}}}}";
        assertThat(stacks.deploy("b", reader).succeeded().outputs()).containsEntry("Read", "last");
    }

    @Test
    void aBlueGreenHookIsRejectedOnlyWhereItWouldHaveToShiftTraffic() {
        String template =
                "Transform: AWS::CodeDeployBlueGreen\nHooks: {H: {Properties: {TrafficRoutingConfig: {Type: TimeBasedCanary}}}}\n"
                        + LOGS;
        stacks.deploy("s", template).succeeded();
        assertThatThrownBy(() -> stacks.deploy("s", template + "Description: new"))
                .hasMessageContaining("shifts traffic gradually");
    }

    @Test
    void aRuleReadsTheAccount() {
        var subnet =
                node.client(Ec2Client.builder()).describeSubnets().subnets().getFirst();
        String template = LOGS + """
Parameters: {Vpc: {Type: AWS::EC2::VPC::Id}, Subnets: {Type: List<AWS::EC2::Subnet::Id>}}
Rules: {R: {Assertions: [{AssertDescription: another VPC, Assert: {Fn::EachMemberEquals: [{Fn::ValueOf: [Subnets, VpcId]}, !Ref Vpc]}}]}}
""";
        assertThatThrownBy(() -> stacks.deploy("s", template, "Vpc=vpc-1", "Subnets=" + subnet.subnetId()))
                .hasMessageContaining("another VPC");
        stacks.deploy("s", template, "Vpc=" + subnet.vpcId(), "Subnets=" + subnet.subnetId())
                .succeeded();
    }

    @Test
    void listedTypesAreSkippedAndNoResourceThatExistsIs() {
        String template = """
Resources:
  Cdn: {Type: AWS::CloudFront::Distribution, DeletionPolicy: Snapshot}
  Logs: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: real}}
Outputs: {Host: {Value: !GetAtt Cdn.DomainName}}
""";
        assertThatThrownBy(() -> stacks.deploy("s", template)).hasMessageContaining("gantry waivers add AWS::");
        node.skippedTypes.addAll(List.of("AWS::CloudFront::*", "AWS::Logs::LogGroup"));
        assertThat(stacks.deploy("s", template).succeeded().outputs()).containsEntry("Host", "skipped-cdn.invalid");
        assertThat(stacks.events("s"))
                .filteredOn(each -> String.valueOf(each.resourceStatusReason()).startsWith("Skipped"))
                .hasSize(2);
        node.skippedTypes.removeLast();
        assertThat(stacks.deploy("s", template + "Description: two").succeeded().ids())
                .containsEntry("Logs", "real");
        node.skippedTypes.add("AWS::Logs::LogGroup");
        assertThat(stacks.deploy("s", template + "Description: three")
                        .succeeded()
                        .ids())
                .containsEntry("Logs", "real");
        node.skippedTypes.clear();
        stacks.delete("s").succeeded();
        assertThat(node.client(CloudWatchLogsClient.builder())
                        .describeLogGroups()
                        .logGroups())
                .isEmpty();
    }
}
