package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthStateEnum;
import software.amazon.awssdk.services.route53.Route53Client;

/** Balancers, with the certificates and deployment groups that need one. */
@Tag("slow")
class ElbTypesTest {
    private static final String TEMPLATE = """
        Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.1.0.0/16}}
        A: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.1.0.0/24, AvailabilityZone: us-east-1a}}
        B: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.1.1.0/24, AvailabilityZone: us-east-1b}}
        C: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.1.2.0/24, AvailabilityZone: us-east-1c}}
        Firewall: {Type: AWS::EC2::SecurityGroup, Properties: {GroupDescription: balancer, VpcId: !Ref Vpc}}
        Balancer: {Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: {%s}}
        Group: {Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: {VpcId: !Ref Vpc, TargetType: ip, Protocol: HTTP, %s}}
        Listener:
          Type: AWS::ElasticLoadBalancingV2::Listener
          Properties: {LoadBalancerArn: !Ref Balancer, DefaultActions: [{Type: forward, TargetGroupArn: !Ref Group}], %s}
        """;
    private static final String SUBNETS = "Subnets: [!Ref A, !Ref B]";
    private static final String HTTP = "Protocol: HTTP, Port: 80";
    private static final String RULE = """
        Rule:
          Type: AWS::ElasticLoadBalancingV2::ListenerRule
          Properties:
            ListenerArn: !Ref Listener
            Priority: %d
            Conditions: [{Field: path-pattern, Values: [%s]}]
            Actions: [{Type: fixed-response, FixedResponseConfig: {StatusCode: 403}}]
        """;

    private final TestStack stack = new TestStack();
    private final ElasticLoadBalancingV2Client elb = stack.node.client(ElasticLoadBalancingV2Client.builder());

    @Test
    void removedPropertiesReturnToTheirDefaults() {
        stack.deploy(
                TEMPLATE.formatted(
                                SUBNETS
                                        + ", SecurityGroups: [!Ref Firewall], Tags: [{Key: a, Value: b}], LoadBalancerAttributes: [{Key: idle_timeout.timeout_seconds, Value: 7}]",
                                "Port: 80, HealthCheckPath: /up, HealthCheckIntervalSeconds: 5, HealthCheckTimeoutSeconds: 2, Matcher: {HttpCode: 204}, Targets: [{Id: 10.1.0.9}], TargetGroupAttributes: [{Key: deregistration_delay.timeout_seconds, Value: 0}]",
                                HTTP
                                        + ", ListenerAttributes: [{Key: routing.http.response.x_frame_options.header_value, Value: DENY}]")
                        + RULE.formatted(1, "/old"),
                "Balancer.DNSName",
                "Balancer.LoadBalancerFullName",
                "Group.TargetGroupFullName",
                "Vpc.DefaultSecurityGroup");
        String balancer = stack.id("Balancer");
        String defaultGroup = stack.attribute("Vpc.DefaultSecurityGroup");
        assertThat(stack.attribute("Balancer.DNSName")).isEqualTo(balancer().dnsName());
        assertThat(balancer).endsWith(":loadbalancer/" + stack.attribute("Balancer.LoadBalancerFullName"));
        assertThat(stack.attribute("Group.TargetGroupFullName"))
                .matches("targetgroup/" + group().targetGroupName() + "/\\w+");
        assertThat(attributes())
                .contains(
                        "idle_timeout.timeout_seconds=7",
                        "deregistration_delay.timeout_seconds=0",
                        "routing.http.response.x_frame_options.header_value=DENY");
        assertThat(group().matcher().httpCode()).isEqualTo("204");
        assertThat(targets()).containsExactly("10.1.0.9");

        stack.deploy(TEMPLATE.formatted(
                        "Subnets: [!Ref A, !Ref C]", "Port: 80, Targets: [{Id: 10.1.0.10}]", "Protocol: HTTP, Port: 81")
                + RULE.formatted(2, "/new"));
        assertThat(balancer().loadBalancerArn()).isEqualTo(balancer);
        assertThat(balancer().securityGroups()).containsExactly(defaultGroup);
        assertThat(balancer().availabilityZones())
                .extracting(AvailabilityZone::zoneName)
                .containsExactly("us-east-1a", "us-east-1c");
        assertThat(elb.describeTags(r -> r.resourceArns(balancer))
                        .tagDescriptions()
                        .getFirst()
                        .tags())
                .isEmpty();
        assertThat(attributes())
                .contains(
                        "idle_timeout.timeout_seconds=60",
                        "deregistration_delay.timeout_seconds=300",
                        "routing.http.response.x_frame_options.header_value=");
        assertThat(group())
                .extracting(
                        TargetGroup::healthCheckPath,
                        TargetGroup::healthCheckIntervalSeconds,
                        each -> each.matcher().httpCode())
                .containsExactly("/", 30, "200");
        assertThat(targets()).containsExactly("10.1.0.10");
        assertThat(listener().port()).isEqualTo(81);
        Rule rule = elb.describeRules(r -> r.ruleArns(stack.id("Rule"))).rules().getFirst();
        assertThat(rule.priority()).isEqualTo("2");
        assertThat(rule.conditions().getFirst().values()).containsExactly("/new");
        deleteAll();
    }

    @Test
    void portAndSchemeReplace() {
        stack.deploy(TEMPLATE.formatted(SUBNETS, "Port: 80", HTTP) + RULE.formatted(1, "/a"));
        stack.deploy(TEMPLATE.formatted(SUBNETS, "Port: 81", HTTP) + RULE.formatted(1, "/a"));
        assertThat(elb.describeTargetGroups().targetGroups())
                .extracting(TargetGroup::port)
                .containsExactly(81);
        assertThat(listener().defaultActions().getFirst().targetGroupArn()).isEqualTo(stack.id("Group"));
        stack.deploy(TEMPLATE.formatted(SUBNETS + ", Scheme: internal", "Port: 82", HTTP) + RULE.formatted(1, "/a"));
        assertThat(elb.describeLoadBalancers().loadBalancers())
                .extracting(LoadBalancer::schemeAsString)
                .containsExactly("internal");
        deleteAll();
    }

    @Test
    void equalResourceThatExistsIsNeitherAdoptedNorDeleted() {
        String template = TEMPLATE.formatted(SUBNETS + ", Name: web", "Port: 80, Name: web", HTTP);
        stack.deploy(template);
        for (String copy : List.of(
                "LoadBalancer, Properties: {Name: web, " + SUBNETS,
                "TargetGroup, Properties: {VpcId: !Ref Vpc, TargetType: ip, Name: web, " + HTTP,
                "Listener, Properties: {LoadBalancerArn: !Ref Balancer, DefaultActions: [{Type: forward, TargetGroupArn: !Ref Group}], "
                        + HTTP)) {
            assertThat(stack.fail(template + "Copy: {Type: AWS::ElasticLoadBalancingV2::" + copy + "}}"))
                    .contains("already exists");
            assertThat(listener().defaultActions().getFirst().targetGroupArn()).isEqualTo(group().targetGroupArn());
        }
    }

    @Test
    void certificatesAreReplacedWhileInUse() {
        String certificates = """
            Main: {Type: AWS::CertificateManager::Certificate, Properties: {DomainName: %1$s.example.com, ValidationMethod: DNS, DomainValidationOptions: [{DomainName: example.com, HostedZoneId: Z1}]}}
            Extra: {Type: AWS::CertificateManager::Certificate, Properties: {DomainName: %1$s.example.org}}
            Added: {Type: AWS::ElasticLoadBalancingV2::ListenerCertificate, Properties: {ListenerArn: !Ref Listener, Certificates: [{CertificateArn: !Ref Extra}]}}
            """;
        String https = "Protocol: HTTPS, Port: 443, Certificates: [{CertificateArn: !Ref Main}]";
        stack.node.tls.update(CertificateAuthority.generate(stack.node.time.now()), TlsMode.OFF);
        AcmClient acm = stack.node.client(AcmClient.builder());
        stack.deploy(TEMPLATE.formatted(SUBNETS, "Port: 80", https + ", SslPolicy: ELBSecurityPolicy-TLS13-1-2-2021-06")
                + certificates.formatted("old"));
        stack.deploy(TEMPLATE.formatted(SUBNETS, "Port: 80", https) + certificates.formatted("new"));
        assertThat(listener().sslPolicy()).isEqualTo("ELBSecurityPolicy-2016-08");
        assertThat(elb.describeListenerCertificates(r -> r.listenerArn(stack.id("Listener")))
                        .certificates())
                .extracting(Certificate::certificateArn)
                .containsExactlyInAnyOrder(stack.id("Main"), stack.id("Extra"));
        assertThat(certificateNames(acm)).containsExactlyInAnyOrder("new.example.com", "new.example.org");
        deleteAll();
        assertThat(certificateNames(acm)).isEmpty();
    }

    @Test
    void aliasRecordFollowsAReplacedBalancer() {
        String alias = """
            Zone: {Type: AWS::Route53::HostedZone, Properties: {Name: example.com}}
            Alias:
              Type: AWS::Route53::RecordSet
              Properties: {HostedZoneId: !Ref Zone, Name: www.example.com., Type: A,
                AliasTarget: {DNSName: !Sub 'dualstack.${Balancer.DNSName}', HostedZoneId: !GetAtt Balancer.CanonicalHostedZoneID}}
            """;
        Route53Client dns = stack.node.client(Route53Client.builder());
        stack.deploy(TEMPLATE.formatted(SUBNETS, "Port: 80", HTTP) + alias);
        stack.deploy(TEMPLATE.formatted(SUBNETS + ", Scheme: internal", "Port: 81", HTTP) + alias);
        assertThat(dns.listResourceRecordSets(r -> r.hostedZoneId(stack.id("Zone")))
                        .resourceRecordSets()
                        .getLast()
                        .aliasTarget()
                        .dnsName())
                .isEqualTo("dualstack." + balancer().dnsName() + '.');
        deleteAll();
        assertThat(dns.listHostedZones().hostedZones()).isEmpty();
    }

    @Test
    void deploymentGroup() {
        String template = TEMPLATE.formatted(SUBNETS, "Port: 80", HTTP) + """
            Green: {Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: {VpcId: !Ref Vpc, TargetType: ip, Protocol: HTTP, Port: 80}}
            Cluster: {Type: AWS::ECS::Cluster}
            Definition:
              Type: AWS::ECS::TaskDefinition
              Properties: {NetworkMode: awsvpc, Memory: 64, ContainerDefinitions: [{Name: app, Image: app, PortMappings: [{ContainerPort: 80}]}]}
            Service:
              Type: AWS::ECS::Service
              DependsOn: Listener
              Properties:
                Cluster: !Ref Cluster
                TaskDefinition: !Ref Definition
                DesiredCount: 0
                DeploymentController: {Type: CODE_DEPLOY}
                NetworkConfiguration: {AwsvpcConfiguration: {Subnets: [!Ref A]}}
                LoadBalancers: [{TargetGroupArn: !Ref Group, ContainerName: app, ContainerPort: 80}]
            App: {Type: AWS::CodeDeploy::Application, Properties: {ComputePlatform: ECS, Tags: [{Key: k, Value: VALUE}]}}
            Config:
              Type: AWS::CodeDeploy::DeploymentConfig
              Properties: {ComputePlatform: ECS, TrafficRoutingConfig: {Type: TimeBasedCanary, TimeBasedCanary: {CanaryPercentage: VALUE, CanaryInterval: 1}}}
            Deployments:
              Type: AWS::CodeDeploy::DeploymentGroup
              Properties:
                ApplicationName: !Ref App
                ServiceRoleArn: !Sub arn:aws:iam::${AWS::AccountId}:role/deploy
                Tags: [{Key: k, Value: VALUE}]
                DeploymentStyle: {DeploymentType: BLUE_GREEN, DeploymentOption: WITH_TRAFFIC_CONTROL}
                ECSServices: [{ClusterName: !Ref Cluster, ServiceName: !GetAtt Service.Name}]
                LoadBalancerInfo:
                  TargetGroupPairInfoList:
                    - ProdTrafficRoute: {ListenerArns: [!Ref Listener]}
                      TargetGroups: [{Name: !GetAtt Group.TargetGroupName}, {Name: !GetAtt Green.TargetGroupName}]
            """;
        CodeDeployClient deploy = stack.node.client(CodeDeployClient.builder());
        Supplier<DeploymentGroupInfo> group = () -> deploy.getDeploymentGroup(
                        r -> r.applicationName(stack.id("App")).deploymentGroupName(stack.id("Deployments")))
                .deploymentGroupInfo();
        stack.deploy(
                template.replace("VALUE", "10")
                        + "    DeploymentConfigName: !Ref Config\n    AutoRollbackConfiguration: {Enabled: true, Events: [DEPLOYMENT_FAILURE]}");
        String config = stack.id("Config");
        assertThat(group.get().deploymentConfigName()).isEqualTo(config);
        assertThat(group.get().autoRollbackConfiguration().enabled()).isTrue();

        stack.deploy(template.replace("VALUE", "20"));
        assertThat(group.get().deploymentConfigName()).isEqualTo("CodeDeployDefault.ECSAllAtOnce");
        assertThat(group.get().autoRollbackConfiguration().enabled()).isFalse();
        assertThat(deploy.listDeploymentConfigs().deploymentConfigsList())
                .contains(stack.id("Config"))
                .doesNotContain(config);
        deleteAll();
        assertThat(deploy.listApplications().applications()).isEmpty();
        assertThat(deploy.listDeploymentConfigs().deploymentConfigsList())
                .allMatch(name -> name.startsWith("CodeDeployDefault."));
    }

    private static List<String> certificateNames(AcmClient acm) {
        return acm
                .listCertificates(r -> r.includes(f -> f.keyTypesWithStrings("EC_prime256v1")))
                .certificateSummaryList()
                .stream()
                .map(each -> each.domainName())
                .toList();
    }

    private void deleteAll() {
        stack.delete();
        assertThat(elb.describeLoadBalancers().loadBalancers()).isEmpty();
        assertThat(elb.describeTargetGroups().targetGroups()).isEmpty();
    }

    private LoadBalancer balancer() {
        return elb.describeLoadBalancers().loadBalancers().getFirst();
    }

    private TargetGroup group() {
        return elb.describeTargetGroups().targetGroups().getFirst();
    }

    private Listener listener() {
        return elb.describeListeners(r -> r.listenerArns(stack.id("Listener")))
                .listeners()
                .getFirst();
    }

    private List<String> targets() {
        return elb.describeTargetHealth(r -> r.targetGroupArn(stack.id("Group"))).targetHealthDescriptions().stream()
                .filter(each -> each.targetHealth().state() != TargetHealthStateEnum.DRAINING)
                .map(each -> each.target().id())
                .toList();
    }

    private List<String> attributes() {
        var all = new ArrayList<String>();
        elb.describeLoadBalancerAttributes(r -> r.loadBalancerArn(stack.id("Balancer")))
                .attributes()
                .forEach(each -> all.add(each.key() + '=' + each.value()));
        elb.describeTargetGroupAttributes(r -> r.targetGroupArn(stack.id("Group")))
                .attributes()
                .forEach(each -> all.add(each.key() + '=' + each.value()));
        elb.describeListenerAttributes(r -> r.listenerArn(stack.id("Listener")))
                .attributes()
                .forEach(each -> all.add(each.key() + '=' + each.value()));
        return all;
    }
}
