package io.gantry.control.services.eventbridge;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.eventbridge.model.ConnectionQueryStringParameter;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.PutEventsResultEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Builds rules, targets and events. */
abstract class RulesFixture extends EventsFixture {
    static final String LOG_GROUP = PREFIX.formatted("logs") + "log-group:/aws/events/x";
    static final String SHOP = json("{'source':['shop']}");

    void rule(String pattern, Target.Builder target) {
        events.putRule(r -> r.name("r").eventPattern(pattern));
        events.putTargets(r -> r.rule("r").targets(target.id("t").build()));
    }

    PutEventsResultEntry put(String source, String detail) {
        return events.putEvents(r -> r.entries(PutEventsRequestEntry.builder()
                        .source(source)
                        .detailType("order")
                        .detail(json(detail))
                        .build()))
                .entries()
                .getFirst();
    }

    Target.Builder job(String action) {
        return Target.builder()
                .arn(CLUSTER)
                .roleArn(role("events", action))
                .ecsParameters(e -> e.taskDefinitionArn(JOB));
    }

    Target.Builder webhook() {
        String connection = events.createConnection(r -> r.name("c")
                        .authorizationType("API_KEY")
                        .authParameters(a -> a.apiKeyAuthParameters(
                                        k -> k.apiKeyName("X-Key").apiKeyValue("s3cr3t-key"))
                                .invocationHttpParameters(
                                        h -> h.queryStringParameters(ConnectionQueryStringParameter.builder()
                                                .key("q")
                                                .value("s3cr3t query")
                                                .isValueSecret(true)
                                                .build()))))
                .connectionArn();
        String arn = events.createApiDestination(r -> r.name("d")
                        .connectionArn(connection)
                        .httpMethod("POST")
                        .invocationEndpoint("https://hooks.test/*"))
                .apiDestinationArn();
        return Target.builder().arn(arn).roleArn(role("events", "events:InvokeApiDestination"));
    }

    Target.Builder logGroup() {
        node.client(CloudWatchLogsClient.builder()).createLogGroup(r -> r.logGroupName("/aws/events/x"));
        return Target.builder().arn(LOG_GROUP);
    }

    void allowLogging() {
        node.client(CloudWatchLogsClient.builder())
                .putResourcePolicy(r -> r.policyName("p")
                        .policyDocument(json(
                                "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':['logs:CreateLogStream','logs:PutLogEvents'],'Principal':{'Service':'events.amazonaws.com'},'Resource':'"
                                        + LOG_GROUP
                                        + ":*'}}")));
    }

    /** One member of each logged event. */
    List<String> logged(String pointer) {
        return node
                .client(CloudWatchLogsClient.builder())
                .filterLogEvents(r -> r.logGroupName("/aws/events/x"))
                .events()
                .stream()
                .map(event -> parse(event.message()).at(pointer).asString())
                .toList();
    }

    double sum(String metric) {
        Instant now = node.time.now();
        var query = MetricDataQuery.builder()
                .id("m")
                .metricStat(s -> s.period(60)
                        .stat("Sum")
                        .metric(m -> m.namespace("AWS/Events")
                                .metricName(metric)
                                .dimensions(Dimension.builder()
                                        .name("RuleName")
                                        .value("r")
                                        .build())))
                .build();
        var results = node.context
                .metrics()
                .query(
                        new AccountRegion(TestNode.REGION, TestNode.ACCOUNT),
                        List.of(query),
                        now.minusSeconds(3600),
                        now);
        pass(1);
        return results.orTimeout(10, TimeUnit.SECONDS).join().getFirst().values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    static JsonNode parse(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
