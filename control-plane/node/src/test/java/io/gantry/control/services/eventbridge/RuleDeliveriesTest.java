package io.gantry.control.services.eventbridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.eventbridge.model.PutEventsResultEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;

final class RuleDeliveriesTest extends RulesFixture {
    @Test
    void aWebhookGetsSecretsThatAreNeitherStoredPlainNorDescribed() throws Exception {
        rule(SHOP, webhook().httpParameters(h -> h.pathParameterValues("$.detail.id")));
        put("shop", "{'id':'a/b?c'}");
        pass(1);

        assertThat(posts).singleElement().satisfies(post -> {
            assertThat(post.uri()).hasToString("https://hooks.test/a%2Fb%3Fc?q=s3cr3t%20query");
            assertThat(post.headers()).containsEntry("x-key", "s3cr3t-key");
        });
        assertThat(new String(JsonForm.of(events.describeConnection(r -> r.name("c"))), StandardCharsets.UTF_8))
                .contains("X-Key")
                .doesNotContain("s3cr3t");
        assertThat(new String(node.snapshot(), StandardCharsets.ISO_8859_1))
                .contains("X-Key")
                .doesNotContain("s3cr3t");
    }

    @Test
    void anUpdatedConnectionFetchesAnOauthToken() {
        rule(SHOP, webhook());
        events.updateConnection(r -> r.name("c")
                .authorizationType("OAUTH_CLIENT_CREDENTIALS")
                .authParameters(a -> a.oAuthParameters(o -> o.authorizationEndpoint("https://auth.test/token")
                        .httpMethod("POST")
                        .clientParameters(c -> c.clientID("id").clientSecret("pw")))));
        put("shop", "{}");
        pass(1);

        assertThat(posts)
                .extracting(post -> post.headers().get("authorization"))
                .containsExactly("Basic aWQ6cHc=", "Bearer t0k");
    }

    @Test
    void retriesBackOffAndEndWithTheRetryPolicy() {
        rule(SHOP, webhook().retryPolicy(p -> p.maximumRetryAttempts(5)));
        status = 503;
        put("shop", "{}");
        pass(120);

        assertThat(posts).hasSize(6);
        assertThat(posts.get(5).atMillis() - posts.get(4).atMillis()).isBetween(8_000L, 17_200L);

        status = 404;
        put("shop", "{}");
        pass(60);
        assertThat(posts).hasSize(7);
        assertThat(sum("FailedInvocations")).isEqualTo(2);
        assertThat(sum("RetryInvocationAttempts")).isEqualTo(5);
        assertThat(InvocationQueue.isEmpty(node.log.state())).isTrue();
    }

    @Test
    void aFullQueueThrottlesItsProducer() {
        rule(SHOP, webhook());
        String large = "{'text':'" + "x".repeat(250_000) + "'}";
        List<PutEventsResultEntry> results =
                Stream.generate(() -> put("shop", large)).limit(68).toList();

        assertThat(results.get(65).errorCode()).isNull();
        assertThat(results.getLast().errorCode()).isEqualTo("ThrottlingException");
    }

    @Test
    void waitingEventsOfEcsLeaveAQuarterOfTheBufferForAnotherAccount() {
        node.submit(new Command.CreateAccountKey(
                new InstallationIdentity.AccessKey("AKIATENANT", "secret"), "111122223333"));
        rule(
                json("{'detail':{'startedBy':['me']}}"),
                webhook()
                        .inputTransformer(
                                t -> t.inputPathsMap(Map.of("c", "$.detail.overrides.containerOverrides[0].command[0]"))
                                        .inputTemplate('"' + "<c>".repeat(100) + '"')));
        Target target = events.listTargetsByRule(r -> r.rule("r")).targets().getFirst();
        events.putTargets(r -> r.rule("r")
                .targets(
                        target.toBuilder().id("u").build(),
                        target.toBuilder().id("v").build()));
        var override = ContainerOverride.builder()
                .name("job")
                .command("x".repeat(5_000))
                .build();
        for (int i = 0; i < 2; i++) {
            ecs.runTask(r ->
                    r.taskDefinition("job").startedBy("me").count(10).overrides(o -> o.containerOverrides(override)));
        }
        pass(5);

        // Each of the 60 invocations takes 0.48 MiB: 32 MiB hold all, and 24 MiB do not.
        assertThat(posts.size()).isBetween(50, 52);
    }
}
