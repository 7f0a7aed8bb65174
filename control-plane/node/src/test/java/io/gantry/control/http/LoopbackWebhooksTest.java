package io.gantry.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.sts.Iam;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.sns.SnsClient;

/** Each operation that stores a webhook keeps users from aiming it at the loopback. */
@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
final class LoopbackWebhooksTest {
    private static final String APP_SPEC = """
            {"Resources": [{"web": {"Type": "AWS::ECS::Service", "Properties": {"TaskDefinition": "web:1"}}}],
             "Hooks": [{"BeforeInstall": "%s"}]}""";

    private final TestNode node = new TestNode();
    private final Iam iam = Iam.of(node, TestNode.ACCOUNT);

    private String subscribe(AwsCredentials key, String url) {
        SnsClient sns = node.client(SnsClient.builder(), TestNode.REGION, key);
        String topic = sns.createTopic(r -> r.name("alerts")).topicArn();
        return sns.subscribe(r -> r.topicArn(topic).protocol("https").endpoint(url))
                .subscriptionArn();
    }

    private EventBridgeClient events(AwsCredentials key) {
        return node.client(EventBridgeClient.builder(), TestNode.REGION, key);
    }

    private CodeDeployClient deployments(AwsCredentials key) {
        return node.client(CodeDeployClient.builder(), TestNode.REGION, key);
    }

    private List<BiConsumer<AwsCredentials, String>> operations() {
        return List.of(
                this::subscribe,
                (key, url) -> events(key).updateApiDestination(r -> r.name("d").invocationEndpoint(url)),
                (key, url) -> events(key)
                        .createApiDestination(r -> r.name("d")
                                .invocationEndpoint(url)
                                .httpMethod("POST")
                                .connectionArn("arn:aws:events:us-east-1:123456789012:connection/c/1")),
                (key, url) -> events(key)
                        .updateConnection(r ->
                                r.name("c").authParameters(a -> a.oAuthParameters(o -> o.authorizationEndpoint(url)))),
                (key, url) -> events(key)
                        .createConnection(r -> r.name("c")
                                .authorizationType("OAUTH_CLIENT_CREDENTIALS")
                                .authParameters(a -> a.oAuthParameters(o -> o.authorizationEndpoint(url)
                                        .httpMethod("POST")
                                        .clientParameters(c -> c.clientID("i").clientSecret("s"))))),
                (key, url) -> node.client(IamClient.builder(), TestNode.REGION, key)
                        .createOpenIDConnectProvider(r -> r.url(url)),
                (key, url) -> node.client(EcsClient.builder(), TestNode.REGION, key)
                        .updateService(r -> r.service("web")
                                .deploymentConfiguration(c -> c.lifecycleHooks(
                                        h -> h.hookTargetArn(url).lifecycleStagesWithStrings("PRE_SCALE_UP")))),
                (key, url) -> deployments(key)
                        .registerApplicationRevision(r -> r.applicationName("a")
                                .revision(v -> v.revisionType("AppSpecContent")
                                        .appSpecContent(c -> c.content(APP_SPEC.formatted(url))))),
                (key, url) -> deployments(key)
                        .createDeployment(r -> r.applicationName("a")
                                .deploymentGroupName("g")
                                .revision(v -> v.revisionType("AppSpecContent")
                                        .appSpecContent(c -> c.content(APP_SPEC.formatted(url))))));
    }

    @Test
    void aUserIsDenied() {
        AwsCredentials user = iam.user(
                "user",
                Stream.of("sns", "events", "iam", "ecs", "codedeploy")
                        .map(service -> Iam.allow(service + ":*", "*"))
                        .toArray(String[]::new));
        for (String url : List.of("https://127.0.0.1:9000/a", "https://localhost/a")) {
            operations()
                    .forEach(operation -> assertThatThrownBy(() -> operation.accept(user, url))
                            .hasMessageContaining("gantry:CallLoopback"));
        }
        assertThat(subscribe(user, "https://10.1.2.3/a")).isEqualTo("pending confirmation");
    }

    @Test
    void anOperatorMay() {
        AwsCredentials operator = iam.user("operator", Iam.allow("sns:*", "*"), Iam.allow("gantry:Operate", "*"));
        assertThat(subscribe(operator, "https://127.0.0.1:9000/a")).isEqualTo("pending confirmation");
    }
}
