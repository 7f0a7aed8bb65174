package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.ecs.model.Tag;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends the example requests of AWS's documentation; each response must have the documented members. */
class DocumentedExamplesTest {

    /** Machines need not be those of EC2. */
    private static final List<String> NOT_SHOWN = List.of(".containerInstances.ec2InstanceId is MISSING");

    private final ApiFixture fixture = new ApiFixture();

    record Example(String operation, ObjectNode input, JsonNode output) {
        @Override
        public String toString() {
            return operation + ' ' + input;
        }
    }

    static Stream<Example> examples() {
        var examples = new ArrayList<Example>();
        RequestCorpus.resource("documented.json")
                .path("examples")
                .properties()
                .forEach(each -> each.getValue()
                        .forEach(example -> examples.add(new Example(
                                each.getKey(), (ObjectNode) example.path("input"), example.path("output")))));
        return examples.stream();
    }

    /** Makes what the examples take for granted; answers what to say for what they call it. */
    private Map<String, String> prepare() {
        for (String cluster : List.of("default", "my_cluster", "test")) {
            fixture.withCluster(cluster);
        }
        fixture.ecs.createCluster(r ->
                r.clusterName("dev").tags(Tag.builder().key("team").value("dev").build()));
        String machine = fixture.worker("default");
        fixture.worker("default");
        for (int i = 0; i < 8; i++) {
            fixture.ecs.registerTaskDefinition(r -> r.family("hello_world")
                    .containerDefinitions(
                            ApiFixture.container("wordpress").links("mysql").build(),
                            ApiFixture.container("mysql").build()));
        }
        for (String family : List.of(
                "sleep360", "amazon-ecs-sample", "hpcc", "hpcc-c4-8xlarge", "wordpress", "console-sample-app-static")) {
            fixture.definition(family);
        }
        for (String service : List.of("my-http-service", "ecs-simple-service-1")) {
            fixture.ecs.createService(r -> r.serviceName(service)
                    .taskDefinition("amazon-ecs-sample")
                    .desiredCount(service.startsWith("my") ? 0 : 1));
        }
        ClusterDriver.runRounds(fixture, 2);
        String task =
                fixture.ecs.listTasks(r -> r.cluster("default")).taskArns().getFirst();
        return Map.of(
                "<aws_account_id>", ApiFixture.ACCOUNT,
                "region:aws_account_id", "us-east-1:" + ApiFixture.ACCOUNT,
                "container_instance_UUID", machine,
                "f2756532-8f13-4d53-87c9-aed50dc94cd7", machine,
                "f6bbb147-5370-4ace-8c73-c7181ded911f", machine,
                "c5cba4eb-5dad-405e-96db-71ef8eefe6a8", task,
                "[\"ecs-simple-service\"]", "[\"ecs-simple-service-1\"]");
    }

    @ParameterizedTest
    @MethodSource("examples")
    void answersHaveTheDocumentedShape(Example example) {
        String input = example.input().toString();
        for (var each : prepare().entrySet()) {
            input = input.replace(each.getKey(), each.getValue());
        }
        var call = new Call(example.operation(), (ObjectNode) RequestCorpus.JSON.readTree(input));
        HttpReply reply = RequestCorpus.send(fixture, call);
        if (example.input().has("loadBalancers")) {
            assertThat(RequestCorpus.text(reply)).contains("loadBalancerName' is not supported");
            return;
        }
        assertThat(reply.status()).as(RequestCorpus.text(reply)).isEqualTo(200);
        var missing = new ArrayList<String>();
        compare("", example.output(), RequestCorpus.JSON.readTree(RequestCorpus.text(reply)), missing);
        missing.removeAll(NOT_SHOWN);
        assertThat(missing).as(RequestCorpus.text(reply)).isEmpty();
    }

    /** Documented times are texts, but numbers on the wire. */
    private static void compare(String path, JsonNode documented, JsonNode ours, List<String> missing) {
        if (documented.isObject() && ours.isObject()) {
            documented
                    .properties()
                    .forEach(each ->
                            compare(path + '.' + each.getKey(), each.getValue(), ours.path(each.getKey()), missing));
        } else if (documented.isArray() && ours.isArray()) {
            if (!documented.isEmpty() && !ours.isEmpty()) {
                compare(path, documented.path(0), ours.path(0), missing);
            }
        } else if (!(path.endsWith("At") && ours.isNumber()) && documented.getNodeType() != ours.getNodeType()) {
            missing.add(path + " is " + ours.getNodeType());
        }
    }
}
