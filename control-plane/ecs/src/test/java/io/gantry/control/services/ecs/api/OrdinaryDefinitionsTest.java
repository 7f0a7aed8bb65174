package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PortMapping;

/** Checks that task definitions written for AWS register, including the rare forms. */
class OrdinaryDefinitionsTest {
    private static final String FARGATE =
            "'requiresCompatibilities':['FARGATE'],'networkMode':'awsvpc','cpu':'256','memory':'512',";
    private static final String ROLE = "'executionRoleArn':'arn:aws:iam::111122223333:role/ecsTaskExecutionRole',";
    private static final String SECRET = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:";

    private static void assertRegisters(String task, String container) {
        String json =
                "{'family':'f',%s'containerDefinitions':[{%s'name':'c','image':'111122223333.dkr.ecr.eu-west-1.amazonaws.com/app:1','memory':256}]}"
                        .formatted(task, container);
        HttpReply reply = new ApiFixture()
                .send("RegisterTaskDefinition", json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        assertThat(reply.status())
                .as(new String(reply.body(), StandardCharsets.UTF_8))
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                FARGATE,
                FARGATE + "'executionRoleArn':'ecsTaskExecutionRole','taskRoleArn':'app',",
                FARGATE + ROLE + "'taskRoleArn':'',",
                FARGATE + "'ephemeralStorage':{'sizeInGiB':21},",
                FARGATE + "'runtimePlatform':{'cpuArchitecture':'x86_64','operatingSystemFamily':'LINUX'},",
                FARGATE + "'runtimePlatform':{'cpuArchitecture':'ARM64'},",
                FARGATE
                        + "'volumes':[],'placementConstraints':[],'tags':[],'enableFaultInjection':false,'pidMode':null,'ipcMode':null,'proxyConfiguration':null,'inferenceAccelerators':null,",
                FARGATE
                        + "'revision':7,'status':'ACTIVE','compatibilities':['EC2','FARGATE'],'registeredAt':'2024-01-01T00:00:00Z','requiresAttributes':[{'name':'a'}],",
                "'requiresCompatibilities':['FARGATE'],'networkMode':'awsvpc','cpu':'.25 vcpu','memory':'.5 gb',",
                "'requiresCompatibilities':['EC2','FARGATE'],'networkMode':'awsvpc','cpu':'1024','memory':'3072',",
                "'volumes':[{'name':'_data'},{'name':'-x','dockerVolumeConfiguration':{'scope':'task'}}],",
                "'volumes':[{'name':'a','host':{'sourcePath':'/srv'}},{'name':'b','dockerVolumeConfiguration':{'scope':'shared','autoprovision':true}}],"
            })
    void taskMembers(String members) {
        assertRegisters(members, "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'portMappings':[{'containerPort':80}],",
                "'linuxParameters':{'tmpfs':[{'containerPath':'/tmp','size':64}]},",
                "'logConfiguration':{'logDriver':'awslogs','options':{'awslogs-group':'f','awslogs-region':'eu-west-1','max-buffer-size':'25MB'}},",
                "'portMappings':[{'name':'c-80-tcp','containerPort':80,'hostPort':80,'protocol':'tcp','appProtocol':'http'}],",
                "'portMappings':[{'containerPort':53,'protocol':'tcp'},{'containerPort':53,'protocol':'udp'}],",
                "'healthCheck':{'command':['CMD-SHELL','curl -f http://localhost/ || exit 1']},",
                "'portMappings':[{'containerPortRange':'5000-5010'},{'containerPortRange':'5000-5010','protocol':'udp'}],",
                "'portMappings':[{'containerPort':5004},{'containerPortRange':'5000-5010','protocol':'udp'}],",
                "'healthCheck':{'command':['CMD','true'],'interval':300,'timeout':120},",
                "'healthCheck':{'command':['curl','-f','http://localhost/']},",
                "'environmentFiles':[{'type':'s3','value':'arn:aws:s3:::bucket/app.env'}],",
                "'cpu':0,'environment':[],'environmentFiles':[],'mountPoints':[],'volumesFrom':[],'ulimits':[],'systemControls':[],'secrets':[],'links':null,",
                "'logConfiguration':{'logDriver':'awslogs','options':{'awslogs-group':'/ecs/f','awslogs-region':'eu-west-1','awslogs-stream-prefix':'ecs','awslogs-create-group':'true','mode':'non-blocking','max-buffer-size':'25m'},'secretOptions':[]},"
            })
    void containerMembers(String members) {
        assertRegisters(FARGATE + ROLE, members);
    }

    @Test
    void awslogsNeedsNoPrefixOutsideFargate() {
        assertRegisters(
                "",
                "'logConfiguration':{'logDriver':'awslogs','options':{'awslogs-group':'f','awslogs-region':'eu-west-1'}},");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SECRET + "app-AbCdEf",
                SECRET + "app-AbCdEf:password::",
                SECRET + "prod/app",
                SECRET + "rds!db-0f1e-AbCdEf:username::",
                "arn:aws:ssm:eu-west-1:111122223333:parameter/app/key",
                "/app/key",
                "key"
            })
    void secrets(String valueFrom) {
        assertRegisters(FARGATE + ROLE, "'secrets':[{'name':'S','valueFrom':'%s'}],".formatted(valueFrom));
    }

    @ParameterizedTest
    @CsvSource({"TCP, tcp", "UDP, udp", "Udp, udp", "'', tcp"})
    void protocolsAreReadInAnyCase(String given, String stored) {
        var container = ContainerDefinition.builder()
                .name("c")
                .image("app")
                .memory(64)
                .portMappings(
                        PortMapping.builder().containerPort(53).protocol(given).build())
                .build();
        var registered =
                new ApiFixture().ecs.registerTaskDefinition(r -> r.family("f").containerDefinitions(container));
        assertThat(registered
                        .taskDefinition()
                        .containerDefinitions()
                        .getFirst()
                        .portMappings()
                        .getFirst()
                        .protocolAsString())
                .isEqualTo(stored);
    }
}
