package io.gantry.control.services.eventbridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.admin.SecretsKeyCalls;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Records;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** URLs, inputs and messages reach their receivers, but neither the log nor a snapshot. */
final class EncryptedDeliveriesTest extends EventsFixture {
    private static final String SECRET = "hunter2";
    private static final String HOOK = "https://hooks.test/hunter2";
    private static final String FUNCTION = PREFIX.formatted("lambda") + "function:notify";
    private static final Target TARGET =
            Target.builder().id("t").arn(FUNCTION).input("\"hunter2 rule\"").build();

    @TempDir
    private Path directory;

    private final StringBuilder log = new StringBuilder();
    private final String topic = sns().createTopic(r -> r.name("orders")).topicArn();

    @BeforeEach
    void recordTheLog() {
        node.log.observer = command -> log.append(new String(LogCodec.encode(command), StandardCharsets.ISO_8859_1));
    }

    private SnsClient sns() {
        return node.client(SnsClient.builder());
    }

    private String subscribe() {
        return sns().subscribe(
                        r -> r.topicArn(topic).protocol("https").endpoint(HOOK).returnSubscriptionArn(true))
                .subscriptionArn();
    }

    private void putEvent() {
        var entry = PutEventsRequestEntry.builder()
                .source("shop")
                .detailType("order")
                .detail(json("{'card':'hunter2 event'}"))
                .build();
        events.putEvents(r -> r.entries(entry));
    }

    /** Leaves one delivery of each kind pending. */
    private void enqueueAll() {
        subscribe();
        pass(1);
        String token = JsonMapper.shared()
                .readTree(posts.getFirst().body())
                .path("Token")
                .asString();
        sns().confirmSubscription(r -> r.topicArn(topic).token(token));
        status = 500;
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['shop']}")));
        Target whole = TARGET.toBuilder().id("u").input(null).build();
        Target transformed = whole.toBuilder()
                .id("v")
                .inputTransformer(t -> t.inputTemplate("hunter2 template"))
                .build();
        events.putTargets(r -> r.rule("r").targets(TARGET, whole, transformed));
        putEvent();
        String role = role("scheduler", "lambda:InvokeFunction");
        scheduler.createSchedule(r -> r.name("s")
                .scheduleExpression("rate(1 day)")
                .flexibleTimeWindow(w -> w.mode("OFF"))
                .target(t -> t.arn(FUNCTION).roleArn(role).input("\"hunter2 schedule\"")));
        sns().publish(r -> r.topicArn(topic).subject("hunter2 subject").message("hunter2 message"));
        pass(2);
        status = 200;
        posts.clear();
    }

    private JsonNode rotate() {
        var calls = new SecretsKeyCalls(node.context).byName();
        var request = JsonMapper.shared().createObjectNode();
        calls.get("rotate-secrets-key").answer(request);
        JsonNode reply = calls.get("reencrypt-secrets").answer(request);
        assertThat(reply.path("remaining").asLong(-1)).isZero();
        return reply;
    }

    private void assertAllArrive() {
        pass(90);
        assertThat(posts).hasSize(5).extracting(Post::uri).contains(URI.create(HOOK));
        assertThat(posts.toString())
                .contains(
                        "hunter2 rule",
                        "hunter2 event",
                        "hunter2 template",
                        "hunter2 schedule",
                        "hunter2 subject",
                        "hunter2 message");
        assertThat(events.listTargetsByRule(r -> r.rule("r")).targets()).contains(TARGET);
        assertThat(scheduler.getSchedule(r -> r.name("s")).target().input()).isEqualTo("\"hunter2 schedule\"");
        assertThat(sns().listSubscriptions().subscriptions())
                .extracting(each -> each.endpoint())
                .containsExactly(HOOK);
    }

    private void assertNothingIsStoredInPlainText() throws IOException {
        assertThat(log).contains(FUNCTION, topic).doesNotContain(SECRET);
        var rows = new StringBuilder();
        Path file = Files.write(directory.resolve("snapshot"), node.snapshot());
        SnapshotFile.scan(
                file,
                (_, row) -> rows.append(new String(Records.CBOR.writeValueAsBytes(row), StandardCharsets.ISO_8859_1)));
        assertThat(rows).contains(FUNCTION, topic).doesNotContain(SECRET);
    }

    @Test
    void pendingDeliveriesAreEncryptedAndSurviveAFailover() throws IOException {
        enqueueAll();
        assertNothingIsStoredInPlainText();
        use(node.successor(Duration.ZERO));
        assertAllArrive();
    }

    @Test
    void deliveriesWaitForTheKeyAndNeedOnlyTheLatestOne() throws IOException {
        enqueueAll();
        String subscription = subscribe();
        rotate();
        var keys = node.context.keyring().merge(List.of());
        assertThat(keys).hasSize(2);

        use(node.restored());
        pass(120);
        assertThat(posts).isEmpty();
        assertThatThrownBy(() -> sns().listSubscriptions()).hasMessageContaining("secrets-key");
        node.context.keyring().merge(List.of(keys.getLast()));

        assertAllArrive();
        assertThat(subscribe()).isEqualTo(subscription);
    }

    @Test
    void plainRowsWorkAndAreEncryptedWhenTheyAreWrittenAgain() throws IOException {
        var old = new SubscriptionRow(topic + ":1", "https", HOOK, Map.of(), "token", true, null);
        node.submit(new SnsState.Subscribe("orders", "1", old, "m"));
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['shop']}")));
        var rule = EventBridgeState.RULES.find(node.log.state(), "default/r");
        node.submit(new ResourceCommands.PutResource(
                rule.withModel(rule.model().withTargets(List.of(new RuleRow.RuleTarget(TARGET, null, null))))));
        assertThat(log).contains(SECRET);
        log.setLength(0);

        putEvent();
        sns().publish(r -> r.topicArn(topic).message("m"));
        pass(2);
        assertThat(posts).hasSize(2).asString().contains(HOOK, "hunter2 rule");

        assertThat(subscribe()).isEqualTo(old.arn());
        events.putTargets(r -> r.rule("r").targets(TARGET));
        assertNothingIsStoredInPlainText();
    }

    @Test
    void theEndpointOfADestinationIsEncrypted() throws IOException {
        enqueueAll();
        String connection = events.createConnection(r -> r.name("c")
                        .authorizationType("BASIC")
                        .authParameters(
                                a -> a.basicAuthParameters(b -> b.username("u").password("p"))))
                .connectionArn();
        String url = HOOK + "/destination";
        String arn = events.createApiDestination(r ->
                        r.name("d").connectionArn(connection).httpMethod("POST").invocationEndpoint(url))
                .apiDestinationArn();
        events.updateApiDestination(r -> r.name("d").description("changed"));
        Target target = Target.builder()
                .id("d")
                .arn(arn)
                .roleArn(role("events", "events:InvokeApiDestination"))
                .build();
        events.putTargets(r -> r.rule("r").targets(target));
        putEvent();
        pass(2);

        assertThat(posts).extracting(Post::uri).contains(URI.create(url));
        assertThat(events.describeApiDestination(r -> r.name("d")).invocationEndpoint())
                .isEqualTo(url);
        assertNothingIsStoredInPlainText();
    }

    @Test
    void anotherAccountReadsItsOwnInputs() {
        var other = node.client(EventBridgeClient.builder(), "eu-west-1", "210987654321");
        other.putRule(r -> r.name("r").scheduleExpression("rate(1 minute)"));
        other.putTargets(r -> r.rule("r").targets(TARGET));
        assertThat(other.listTargetsByRule(r -> r.rule("r")).targets()).containsExactly(TARGET);
        pass(65);
        assertThat(log).contains("events.enqueue").doesNotContain(SECRET);
    }

    @Test
    void whatALostKeyProtectedIsNamedAndCanBeReplaced() throws IOException {
        String subscription = subscribe();
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['shop']}")));
        events.putTargets(r -> r.rule("r").targets(TARGET));
        use(node.restored());
        assertThat(rotate().path("missingKeys")).hasSize(1);

        assertThatThrownBy(() -> sns().listSubscriptions()).hasMessageContainingAll(subscription, "secrets-key");
        assertThatThrownBy(() -> events.listTargetsByRule(r -> r.rule("r"))).hasMessageStartingWith("t (" + FUNCTION);
        sns().unsubscribe(r -> r.subscriptionArn(subscription));
        events.removeTargets(r -> r.rule("r").ids("t"));
        posts.clear();
        enqueueAll();
        assertAllArrive();
    }

    @Test
    void removingATargetDropsItsUnreadableInvocations() throws IOException {
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['shop']}")));
        events.putTargets(r -> r.rule("r").targets(TARGET));
        putEvent();
        use(node.restored());
        pass(2);
        assertThat(InvocationQueue.isEmpty(node.log.state())).isFalse();

        events.removeTargets(r -> r.rule("r").ids("t"));
        pass(2);
        assertThat(InvocationQueue.isEmpty(node.log.state())).isTrue();
    }

    @Test
    void unreadableInvocationsDoNotBlockAnOverwrittenTarget() throws IOException {
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['shop']}")));
        events.putTargets(r -> r.rule("r").targets(TARGET));
        status = 500;
        for (int i = 0; i < 20; i++) {
            putEvent();
        }
        use(node.restored());
        pass(30);
        rotate();
        status = 200;
        posts.clear();
        events.putTargets(r -> r.rule("r").targets(TARGET));
        putEvent();
        pass(2);
        assertThat(posts).hasSize(1);
    }

    @Test
    void aLostValueDoesNotStopTheRotationOfOthers() throws IOException {
        node.client(SsmClient.builder())
                .putParameter(r -> r.name("lost").type("String").value("v"));
        use(node.restored());
        assertThatThrownBy(this::rotate).hasMessageContainingAll("lost", "secrets-key");
        subscribe();
        assertThatThrownBy(this::rotate).hasMessageContaining("All readable values have the new key.");

        var latest = node.context.keyring().merge(List.of()).getLast();
        use(node.restored());
        node.context.keyring().merge(List.of(latest));
        assertThat(sns().listSubscriptions().subscriptions().getFirst().endpoint())
                .isEqualTo(HOOK);
    }
}
