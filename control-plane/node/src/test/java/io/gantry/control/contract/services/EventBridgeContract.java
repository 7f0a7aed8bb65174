package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.Tag;
import software.amazon.awssdk.services.eventbridge.model.Target;

final class EventBridgeContract extends ServiceContract<EventBridgeClient> {
    private static final String PATTERN = "{\"source\":[\"shop\"]}";
    private static final String TOPIC = "arn:aws:sns:us-east-1:123456789012:topic";

    private final ResourceContract<EventBridgeClient> bus = resource("events:event-bus", this::createBus)
            .quota("events.buses", "LimitExceededException")
            .delete((c, it) -> c.deleteEventBus(r -> r.name(it.name())));
    private final ResourceContract<EventBridgeClient> rule = resource("events:rule", this::createRule)
            .quota("events.rules", "LimitExceededException")
            .delete((c, it) -> c.deleteRule(r -> r.name(it.name()).eventBusName(bus.name())));
    private final ResourceContract<EventBridgeClient> connection = resource("events:connection", this::createConnection)
            .quota("events.connections", "LimitExceededException")
            .delete((c, it) -> c.deleteConnection(r -> r.name(it.name())));
    private final ResourceContract<EventBridgeClient> destination = resource(
                    "events:api-destination", this::createDestination)
            .quota("events.destinations", "LimitExceededException")
            .delete((c, it) -> c.deleteApiDestination(r -> r.name(it.name())));

    EventBridgeContract() {
        super("events", EventBridgeClient.class);
        List.of(bus, rule, connection, destination).forEach(each -> each.notFound("ResourceNotFoundException"));
        for (var each : List.of(bus, rule)) {
            each.tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceARN(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceARN(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceARN(it.arn())).tags());
        }
        configure("DeleteEventBus|DeleteRule", Example::succeedsIfMissing);
        buses();
        rules();
        destinations();
    }

    private void buses() {
        write(c -> c.createEventBus(r -> r.name("new").tags(tags(Tag::builder))))
                .creates(bus, arn("event-bus/new"));
        write(c -> c.updateEventBus(r -> r.name(bus.name()).description("changed")));
        read(c -> c.describeEventBus(r -> r.name(bus.name())));
        read(c -> c.describeEventBus(_ -> {})).on(arn("event-bus/default"));
        read(c -> c.listEventBuses(_ -> {})).lists(bus);
        write(c -> {
                    withTargets(0);
                    c.putEvents(r -> r.entries(order()));
                })
                .succeedsIfMissing();
        read(c -> c.testEventPattern(r -> r.eventPattern(PATTERN).event("{\"source\":\"shop\"}")));
    }

    private void rules() {
        write(c -> c.putRule(r -> r.name("new")
                        .eventBusName(bus.arn())
                        .eventPattern(PATTERN)
                        .tags(tags(Tag::builder))))
                .creates(rule, arn("rule/bus0/new"));
        write(c -> c.putRule(
                        r -> r.name("hourly").scheduleExpression("rate(1 hour)").roleArn(targetRole())))
                .on(arn("rule/hourly"))
                .needs("iam:PassRole", this::targetRole);
        write(c -> c.enableRule(r -> r.name(rule.name()).eventBusName(bus.name())));
        write(c -> c.disableRule(r -> r.name(rule.name()).eventBusName(bus.arn())));
        read(c -> c.describeRule(r -> r.name(rule.name()).eventBusName(bus.name())));
        read(c -> c.listRules(r -> r.eventBusName(bus.name()))).lists(rule).on("*");
        write(c -> c.putTargets(
                        r -> r.rule(rule.name()).eventBusName(bus.name()).targets(target("a"))))
                .needs("iam:PassRole", this::targetRole);
        write(c -> c.removeTargets(
                r -> r.rule(withTargets(0)).eventBusName(bus.name()).ids("a")));
        read(c -> c.listTargetsByRule(r -> r.rule(withTargets(0)).eventBusName(bus.name())));
        read(c -> {
                    withTargets(0);
                    withTargets(1);
                    c.listRuleNamesByTarget(r -> r.eventBusName(bus.name()).targetArn(TOPIC));
                })
                .on("*");
    }

    /** Policies name connections and destinations without the UUID that ends their ARNs. */
    private void destinations() {
        configure("(Update|Describe|Delete)Connection", each -> each.on(arn("connection/connection0")));
        configure("(Update|Describe|Delete)ApiDestination", each -> each.on(arn("api-destination/destination0")));
        write(c -> c.createConnection(basic("new"))).creates(connection, arn("connection/new"));
        write(c -> c.updateConnection(r -> r.name(connection.name())
                .authParameters(a -> a.basicAuthParameters(b -> b.password(secret("second-password"))))));
        read(c -> c.describeConnection(r -> r.name(connection.name())));
        read(c -> c.listConnections(_ -> {})).lists(connection).otherFilter("ConnectionState", "DELETING");
        write(c -> c.createApiDestination(webhook("new"))).on(() -> arn("api-destination/new"), connection::arn);
        write(c -> c.updateApiDestination(r -> r.name(destination.name()).description("changed")));
        read(c -> c.describeApiDestination(r -> r.name(destination.name())));
        read(c -> c.listApiDestinations(_ -> {})).lists(destination);
    }

    private Instance createBus(int n) {
        String name = "bus" + n;
        return new Instance(name, client().createEventBus(r -> r.name(name)).eventBusArn());
    }

    private Instance createRule(int n) {
        String name = "rule" + n;
        return new Instance(
                name,
                client().putRule(r -> r.name(name).eventBusName(bus.name()).eventPattern(PATTERN))
                        .ruleArn());
    }

    private Instance createConnection(int n) {
        String name = "connection" + n;
        return new Instance(name, client().createConnection(basic(name)).connectionArn());
    }

    private Instance createDestination(int n) {
        String name = "destination" + n;
        return new Instance(name, client().createApiDestination(webhook(name)).apiDestinationArn());
    }

    private String withTargets(int n) {
        String name = rule.get(n).name();
        client().putTargets(r -> r.rule(name).eventBusName(bus.name()).targets(target("a"), target("b")));
        return name;
    }

    private CreateConnectionRequest basic(String name) {
        return CreateConnectionRequest.builder()
                .name(name)
                .authorizationType("BASIC")
                .authParameters(
                        a -> a.basicAuthParameters(b -> b.username("user").password(secret("first-password"))))
                .build();
    }

    private CreateApiDestinationRequest webhook(String name) {
        return CreateApiDestinationRequest.builder()
                .name(name)
                .connectionArn(connection.arn())
                .invocationEndpoint("https://hooks.test/" + secret("private-path"))
                .httpMethod("POST")
                .build();
    }

    private String targetRole() {
        return role("events.amazonaws.com");
    }

    private Target target(String id) {
        return Target.builder()
                .id(id)
                .arn(TOPIC)
                .roleArn(targetRole())
                .input('"' + secret("private-input") + '"')
                .build();
    }

    private PutEventsRequestEntry order() {
        return PutEventsRequestEntry.builder()
                .eventBusName(bus.arn())
                .source("shop")
                .detailType("order")
                .detail("{\"card\":\"" + secret("private-number") + "\"}")
                .build();
    }
}
