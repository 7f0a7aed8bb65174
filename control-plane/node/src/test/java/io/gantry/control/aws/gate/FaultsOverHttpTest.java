package io.gantry.control.aws.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gantry.common.wire.Origin;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.RequestFault;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ClusterNotFoundException;
import software.amazon.awssdk.services.ecs.model.EcsException;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class FaultsOverHttpTest {
    private final FaultyNode node = new FaultyNode();
    private final EcsClient ecs = node.client();

    @AfterEach
    void end() {
        ecs.close();
        node.close();
    }

    private void fault(String operation, @Nullable String error, long delay, int times) {
        var fault = new RequestFault("f-1", operation, error, 1, delay, delay, null, times, false, 0);
        node.submit(new FaultState.AddRequestFault(fault, 0));
    }

    @Test
    void aServicePrefixSelectsTheService() {
        fault("logs:ListClusters", "ClientException", 0, 0);
        assertThat(ecs.listClusters().sdkHttpResponse().statusCode()).isEqualTo(200);
        node.submit(new FaultState.RemoveRequestFault(null));
        fault("ecs:ListClusters", "ClientException", 0, 0);
        assertThatThrownBy(ecs::listClusters).hasMessageContaining("f-1");
    }

    private HttpResponse<String> list(String userAgent) throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(node.url())
                    .header("content-type", "application/x-amz-json-1.1")
                    .header("x-amz-target", "AmazonEC2ContainerServiceV20141113.ListClusters")
                    .header("user-agent", userAgent)
                    .POST(BodyPublishers.ofString("{}"))
                    .build();
            return http.send(request, BodyHandlers.ofString());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ThrottlingException", "ServerException", "ServiceUnavailable", RequestFault.CONNECTION_RESET})
    void clientsTryAgainAsWithTheRealError(String error) {
        fault("CreateCluster", error, 0, 2);
        assertThat(ecs.createCluster(r -> r.clusterName("web")).cluster().status())
                .isEqualTo("ACTIVE");
        String told = error.equals(RequestFault.CONNECTION_RESET) ? "NoAnswer" : error;
        assertThat(node.outcomes).containsExactly("CreateCluster " + told, "CreateCluster " + told, "CreateCluster OK");
        assertThat(node.log.state().get(FaultState.TABLE).size()).isZero();
    }

    @Test
    void aLostResponseIsOfACallThatWasCarriedOutOnce() {
        fault("RegisterTaskDefinition", RequestFault.LOST_RESPONSE, 0, 1);
        int revision = ecs.registerTaskDefinition(r -> r.family("web")
                        .containerDefinitions(c -> c.name("c").image("i").memory(64)))
                .taskDefinition()
                .revision();
        assertThat(node.outcomes).containsExactly("RegisterTaskDefinition NoAnswer", "RegisterTaskDefinition OK");
        assertThat(revision).isEqualTo(1);
        assertThat(node.log.ecs().taskDefinitions().size()).isEqualTo(1);
    }

    @Test
    void aModelledErrorIsThatOfTheSdk() {
        fault("Describe*", "ClusterNotFoundException", 0, 0);
        EcsException thrown = catchThrowableOfType(
                ClusterNotFoundException.class, () -> ecs.describeServices(r -> r.services("web")));
        assertThat(thrown.statusCode()).isEqualTo(400);
        assertThat(thrown.awsErrorDetails().errorCode()).isEqualTo("ClusterNotFoundException");
        assertThat(node.outcomes).containsExactly("DescribeServices ClusterNotFoundException");
    }

    @ParameterizedTest
    @CsvSource({
        "ThrottlingException,400",
        "ServerException,500",
        "ServiceUnavailable,503",
        "AccessDeniedException,400",
        "ExpiredTokenException,400"
    })
    void theAnswerIsThatOfTheErrorAndNamesTheFault(String error, int status) throws Exception {
        fault("*", error, 0, 0);
        HttpResponse<String> answer = list("curl");
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.headers().firstValue("x-amzn-errortype")).hasValue(error);
        assertThat(answer.headers().firstValue("x-gantry-fault")).hasValue("f-1");
        assertThat(answer.body()).contains("\"__type\":\"" + error + "\"");
    }

    @Test
    void slowRequestsAreCarriedOut() throws Exception {
        fault("*", null, 300, 0);
        HttpResponse<String> answer = list("curl");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("x-gantry-fault")).hasValue("f-1");
        assertThat(node.pauses).containsExactly(300L);
    }

    @Test
    void operatorsWorkersAndAgentsAreSpared() throws Exception {
        fault("*", "ServerException", 0, 0);
        for (Origin origin : Origin.values()) {
            int status = origin == Origin.CLIENT ? 500 : 200;
            assertThat(list(origin.userAgent() + "/1").statusCode())
                    .as("%s", origin)
                    .isEqualTo(status);
        }
        assertThat(ecs.discoverPollEndpoint(r -> {}).endpoint()).isNotEmpty();
    }

    @Test
    void onlyRequestsThatNameTheClusterAreHit() {
        var fault = new RequestFault("f-1", "*", "ClientException", 1, 0, 0, "shop", 0, false, 0);
        node.submit(new FaultState.AddRequestFault(fault, 0));
        ecs.createCluster(r -> r.clusterName("web"));
        ecs.listTasks(r -> r.cluster("web"));
        assertThat(catchThrowableOfType(EcsException.class, () -> ecs.createCluster(r -> r.clusterName("shop"))))
                .hasMessageContaining("f-1");
        assertThat(catchThrowableOfType(
                        EcsException.class,
                        () -> ecs.describeClusters(r -> r.clusters("arn:aws:ecs:us-east-1:1:cluster/shop"))))
                .hasMessageContaining("f-1");
    }
}
