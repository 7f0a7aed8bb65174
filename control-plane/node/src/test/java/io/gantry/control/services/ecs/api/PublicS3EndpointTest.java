package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.agent.payload.PublicS3Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.Tag;

/** A task presigns URLs for its S3 endpoint, which must be one that it can connect to. */
class PublicS3EndpointTest extends AwsvpcFixture {
    @ParameterizedTest
    @CsvSource({
        "ENABLED, 192.0.2.9, http://192.0.2.9:8700",
        "DISABLED, 192.0.2.9, http://relay",
        "ENABLED, 172.31.7.7, http://relay"
    })
    void onlyWithARouteOutOfItsVpc(String publicIp, String host, String expected) {
        fixture.worker(
                "demo",
                ENFORCED,
                AwsEndpoints.CAPABILITY,
                "gantry.fargate-pool=containers",
                "com.amazonaws.ecs.capability.task-iam-role",
                VpcNetwork.PUBLIC_RANGE_ATTRIBUTE + "=198.51.100.0/28",
                VpcNetwork.TUNNEL_ATTRIBUTE + "=192.0.2.1:4789");
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .taskRoleArn("app")
                .containerDefinitions(ApiFixture.container("main").memory(16).build()));
        ecs.runTask(r -> r.cluster("demo")
                .taskDefinition("web")
                .launchType("FARGATE")
                .tags(Tag.builder().key("gantry:aws-endpoints").value("s3").build())
                .networkConfiguration(
                        n -> n.awsvpcConfiguration(a -> a.subnets(A).assignPublicIp(publicIp))));
        var state = fixture.log.ecs();
        var outside = new PublicS3Endpoint(
                "http://" + host + ":8700", new InetSocketAddress(InetAddress.ofLiteral(host), 8700));
        var order = new Payloads(state.realm())
                .run(state, state.tasks().values().findFirst().orElseThrow(), outside);
        assertThat(AwsEndpoints.variables(order, "http://relay", Set::of))
                .isEqualTo(Map.of("AWS_ENDPOINT_URL_S3", expected));
    }
}
