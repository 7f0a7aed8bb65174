package io.gantry.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.MemoryHttpClient;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.GetHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.NoSuchHostedZoneException;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.GetScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.ResourceNotFoundException;
import software.amazon.awssdk.services.scheduler.model.UntagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UntagResourceResponse;

/** The REST protocols against the SDK's clients; the models are dependencies of this module only. */
@SuppressWarnings("unchecked") // the SDK's builders take arrays of consumers
class RestProtocolTest {
    private static final String TEXT = "a+b /<&>%2F\"é";
    private static final String RECORDS = "/2013-04-01/hostedzone/Z1/rrset";
    private static final String BATCH =
            "<R><Unknown><a/></Unknown><ChangeBatch><Changes><Change><Action>CREATE</Action>"
                    + "<ResourceRecordSet><Name>a.test</Name><Type>A</Type><TTL> 60 </TTL></ResourceRecordSet></Change></Changes></ChangeBatch></R>";

    private final List<SdkPojo> received = new ArrayList<>();
    private final Dispatcher dispatcher = new Dispatcher(
            Authentication.none(),
            List.of(
                    Api.restXml("route53", "https://route53.amazonaws.com/doc/2013-04-01/")
                            .on(
                                    ChangeResourceRecordSetsRequest.class,
                                    answer(ChangeResourceRecordSetsResponse.builder()
                                            .changeInfo(c -> c.comment(TEXT))
                                            .build()))
                            .on(
                                    ListResourceRecordSetsRequest.class,
                                    answer(ListResourceRecordSetsResponse.builder()
                                            .isTruncated(true)
                                            .build()))
                            .on(
                                    CreateHostedZoneRequest.class,
                                    answer(CreateHostedZoneResponse.builder()
                                            .location("here")
                                            .build()))
                            .on(GetHostedZoneRequest.class, (_, _) -> {
                                throw NoSuchHostedZoneException.builder()
                                        .message(TEXT)
                                        .build();
                            }),
                    Api.restJson("scheduler")
                            .on(
                                    CreateScheduleGroupRequest.class,
                                    answer(CreateScheduleGroupResponse.builder()
                                            .scheduleGroupArn(TEXT)
                                            .build()))
                            .on(
                                    UntagResourceRequest.class,
                                    answer(UntagResourceResponse.builder().build()))
                            .on(GetScheduleRequest.class, (_, _) -> {
                                throw ResourceNotFoundException.builder()
                                        .message(TEXT)
                                        .build();
                            })),
            (_, _, _, _) -> {});

    private <Q extends SdkPojo> BiFunction<io.gantry.common.wire.Caller, Q, SdkPojo> answer(SdkPojo response) {
        return (_, request) -> {
            received.add(request);
            return response;
        };
    }

    private <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(B builder) {
        return builder.region(software.amazon.awssdk.regions.Region.US_EAST_1)
                .endpointOverride(URI.create("http://localhost"))
                .credentialsProvider(() -> AwsBasicCredentials.create("key", "secret"))
                .httpClient(new MemoryHttpClient(dispatcher))
                .build();
    }

    private HttpReply post(String path, byte[] body) {
        Map<String, String> headers =
                Map.of("authorization", "AWS4-HMAC-SHA256 Credential=key/20260101/us-east-1/route53/aws4_request");
        return dispatcher.dispatch(new HttpRequest("POST", path, null, headers::get, body));
    }

    @Test
    void xmlCarriesPathQueryBodyAndHeaders() {
        Route53Client client = client(Route53Client.builder());
        var record = ResourceRecordSet.builder()
                .name("a.test")
                .type("TXT")
                .ttl(5L)
                .resourceRecords(r -> r.value(TEXT), r -> r.value(" "))
                .build();
        var change = ChangeResourceRecordSetsRequest.builder()
                .hostedZoneId("Z1")
                .changeBatch(b -> b.changes(c -> c.action("UPSERT").resourceRecordSet(record)))
                .build();
        var list = ListResourceRecordSetsRequest.builder()
                .hostedZoneId("Z1")
                .startRecordName(TEXT)
                .maxItems("3")
                .build();

        assertThat(client.changeResourceRecordSets(change).changeInfo().comment())
                .isEqualTo(TEXT);
        assertThat(client.listResourceRecordSets(list).isTruncated()).isTrue();
        assertThat(received).containsExactly(change, list);
        assertThat(client.createHostedZone(r -> r.name("test").callerReference("r"))
                        .location())
                .isEqualTo("here");
        assertThatThrownBy(() -> client.getHostedZone(r -> r.id("Z1")))
                .isInstanceOf(NoSuchHostedZoneException.class)
                .hasMessageContaining(TEXT);
        assertThatThrownBy(client::listHealthChecks).hasMessageContaining("GET /2013-04-01/healthcheck of route53");
    }

    @Test
    void jsonCarriesPathQueryAndBody() {
        SchedulerClient client = client(SchedulerClient.builder());
        var create = CreateScheduleGroupRequest.builder()
                .name("g")
                .clientToken("t")
                .tags(t -> t.key("k").value(TEXT))
                .build();
        var untag = UntagResourceRequest.builder()
                .resourceArn("arn:aws:scheduler:us-east-1:123456789012:schedule-group/g")
                .tagKeys(TEXT, "b")
                .build();

        assertThat(client.createScheduleGroup(create).scheduleGroupArn()).isEqualTo(TEXT);
        client.untagResource(untag);
        assertThat(received).containsExactly(create, untag);
        assertThatThrownBy(() -> client.getSchedule(r -> r.name("s")))
                .isInstanceOf(ResourceNotFoundException.class)
                .hasMessageContaining(TEXT);
    }

    @Test
    void xmlWithAByteOrderMarkIsReadAndADocumentTypeIsRejected() {
        String declared = "\uFEFF<?xml version=\"1.0\" encoding=\"UTF-8\"?>\r\n" + BATCH + "\r\n";
        assertThat(post(RECORDS + '/', declared.getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(200);
        for (String bad : List.of(
                "<!DOCTYPE R [<!ENTITY e \"a.test\">]>" + BATCH.replace("a.test", "&e;"),
                BATCH + BATCH,
                "<R>" + "<a>".repeat(100_000))) {
            assertThat(post(RECORDS, bad.getBytes(StandardCharsets.UTF_8)).status())
                    .isEqualTo(400);
        }
        assertThat(received).hasSize(1);
    }

    @Test
    @Fuzzing
    void noMutationIsAnInternalError() {
        var random = new Random(Long.getLong("gantry.seed", 1));
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            byte[] body = BATCH.getBytes(StandardCharsets.UTF_8);
            char[] path = RECORDS.toCharArray();
            body[random.nextInt(body.length)] = (byte) random.nextInt();
            path[path.length - 1 - random.nextInt(12)] = random.nextBoolean() ? '%' : '/';
            assertThat(post(RECORDS, body).status()).isIn(200, 400);
            assertThat(post(new String(path), body).status()).isIn(200, 400);
        }
    }
}
