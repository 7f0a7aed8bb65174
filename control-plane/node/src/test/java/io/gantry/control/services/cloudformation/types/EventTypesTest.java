package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.EventBus;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.RuleState;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.Subscription;

/** The types of SNS, EventBridge and Scheduler. */
@Tag("slow")
class EventTypesTest {
    private final TestStack stack = new TestStack();
    private final SnsClient sns = stack.node.client(SnsClient.builder());
    private final EventBridgeClient events = stack.node.client(EventBridgeClient.builder());

    @Test
    void topicsSubscriptionsAndPolicies() {
        stack.node.waive("sns:Email");
        String template = """
            Topic: {Type: AWS::SNS::Topic, Properties: {Subscription: [{Protocol: email, Endpoint: %s@example.com}] %s}}
            Separate: {Type: AWS::SNS::Subscription, Properties: {TopicArn: !Ref Topic, Protocol: email, Endpoint: separate@example.com %s}}
            """;
        stack.deploy(
                template.formatted("old", ", DisplayName: Alerts", ", FilterPolicy: {level: [high]}")
                        + "Policy: {Type: AWS::SNS::TopicPolicy, Properties: {Topics: [!Ref Topic], PolicyDocument: {Id: mine, Statement: {Effect: Allow, Principal: '*', Action: 'sns:Publish'}}}}");
        String topic = stack.id("Topic");
        assertThat(topicAttributes())
                .containsEntry("DisplayName", "Alerts")
                .containsEntry(
                        "Policy",
                        "{\"Id\":\"mine\",\"Statement\":{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"sns:Publish\"}}");
        assertThat(sns.getSubscriptionAttributes(r -> r.subscriptionArn(stack.id("Separate")))
                        .attributes())
                .containsEntry("FilterPolicy", "{\"level\":[\"high\"]}");

        stack.deploy(template.formatted("new", "", ""));
        assertThat(stack.id("Topic")).isEqualTo(topic);
        assertThat(topicAttributes().get("DisplayName")).isEmpty();
        assertThat(topicAttributes().get("Policy")).contains("__default_policy_ID");
        assertThat(sns.getSubscriptionAttributes(r -> r.subscriptionArn(stack.id("Separate")))
                        .attributes())
                .doesNotContainKey("FilterPolicy");

        stack.deploy(
                template.formatted("new", ", TopicName: named", "")
                        + "Inline: {Type: AWS::SNS::TopicInlinePolicy, Properties: {TopicArn: !Ref Topic, PolicyDocument: {Id: inline, Statement: {Effect: Allow, Principal: '*', Action: 'sns:Publish'}}}}");
        assertThat(topicAttributes().get("Policy")).contains("inline");
        assertThat(sns.listSubscriptions().subscriptions())
                .allMatch(each -> each.topicArn().endsWith(":named"))
                .extracting(Subscription::endpoint)
                .containsExactlyInAnyOrder("new@example.com", "separate@example.com");
        stack.delete();
        assertThat(sns.listTopics().topics()).isEmpty();
        assertThat(sns.listSubscriptions().subscriptions()).isEmpty();
    }

    @Test
    void topicAndRuleThatExistAreNeitherAdoptedNorDeleted() {
        sns.createTopic(r -> r.name("taken"));
        events.putRule(r -> r.name("taken").scheduleExpression("rate(1 day)"));
        String other = "Other: {Type: AWS::SNS::Topic}\n";
        stack.deploy(other);
        assertThat(stack.fail(other + "Topic: {Type: AWS::SNS::Topic, Properties: {TopicName: taken}}"))
                .contains("already exists");
        assertThat(
                        stack.fail(
                                other
                                        + "Rule: {Type: AWS::Events::Rule, Properties: {Name: taken, ScheduleExpression: rate(2 days)}}"))
                .contains("already exists");
        assertThat(sns.listTopics().topics()).hasSize(2);
        assertThat(events.describeRule(r -> r.name("taken")).scheduleExpression())
                .isEqualTo("rate(1 day)");
    }

    @Test
    void busesRulesAndDestinations() {
        String template = """
            Bus: {Type: AWS::Events::EventBus, Properties: {Name: orders %1$s}}
            Connection: {Type: AWS::Events::Connection, Properties: {AuthorizationType: API_KEY, AuthParameters: {ApiKeyAuthParameters: {ApiKeyName: key, ApiKeyValue: secret}} %1$s}}
            Destination: {Type: AWS::Events::ApiDestination, Properties: {ConnectionArn: !GetAtt Connection.Arn, HttpMethod: POST, InvocationEndpoint: 'https://hooks.example.com/' %1$s}}
            Rule:
              Type: AWS::Events::Rule
              Properties: {EventBusName: !Ref Bus, EventPattern: {source: [shop]} %1$s %2$s,
                Targets: [{Id: %3$s, Arn: !GetAtt Destination.Arn, RoleArn: !Sub 'arn:aws:iam::${AWS::AccountId}:role/events'}]}
            Nightly:
              Type: AWS::Events::Rule
              Properties:
                ScheduleExpression: rate(1 day)
                Targets:
                  - Id: task
                    Arn: !Sub arn:aws:ecs:${AWS::Region}:${AWS::AccountId}:cluster/default
                    RoleArn: !Sub arn:aws:iam::${AWS::AccountId}:role/events
                    EcsParameters:
                      TaskDefinitionArn: !Sub arn:aws:ecs:${AWS::Region}:${AWS::AccountId}:task-definition/job:1
                      TagList: [{Key: job, Value: nightly}]
                      PlacementStrategies: [{Type: random}]
                      NetworkConfiguration: {AwsVpcConfiguration: {Subnets: [subnet-1]}}
            """;
        stack.deploy(template.formatted(", Description: old", ", State: DISABLED", "first"), "Rule.Arn");
        Rule rule = events.listRules(r -> r.eventBusName("orders")).rules().getFirst();
        assertThat(rule)
                .extracting(Rule::arn, Rule::state, Rule::eventPattern)
                .containsExactly(stack.attribute("Rule.Arn"), RuleState.DISABLED, "{\"source\":[\"shop\"]}");
        assertThat(stack.id("Rule")).isEqualTo("orders|" + rule.name());
        assertThat(events.listTargetsByRule(r -> r.rule(stack.id("Nightly")))
                        .targets()
                        .getFirst()
                        .ecsParameters()
                        .tags())
                .extracting(tag -> tag.value())
                .containsExactly("nightly");

        stack.deploy(template.formatted("", "", "second"));
        assertThat(events.listRules(r -> r.eventBusName("orders")).rules())
                .extracting(Rule::name, Rule::state)
                .containsExactly(tuple(rule.name(), RuleState.ENABLED));
        assertThat(events.listTargetsByRule(r -> r.eventBusName("orders").rule(rule.name()))
                        .targets())
                .extracting(Target::id)
                .containsExactly("second");
        assertThat(events.describeEventBus(r -> r.name("orders")).description()).isNullOrEmpty();
        assertThat(events.describeConnection(r -> r.name(stack.id("Connection")))
                        .description())
                .isNullOrEmpty();
        assertThat(events.describeApiDestination(r -> r.name(stack.id("Destination")))
                        .description())
                .isNullOrEmpty();
        stack.delete();
        assertThat(events.listEventBuses(r -> {}).eventBuses())
                .extracting(EventBus::name)
                .containsExactly("default");
        assertThat(events.listRules(r -> {}).rules()).isEmpty();
        assertThat(events.listConnections(r -> {}).connections()).isEmpty();
        assertThat(events.listApiDestinations(r -> {}).apiDestinations()).isEmpty();
    }

    @Test
    void schedules() {
        String template = """
            Topic: {Type: AWS::SNS::Topic}
            Group: {Type: AWS::Scheduler::ScheduleGroup, Properties: {Name: %s}}
            Schedule:
              Type: AWS::Scheduler::Schedule
              Properties: {GroupName: !Ref Group, FlexibleTimeWindow: {Mode: 'OFF'}, ScheduleExpression: rate(1 day) %s,
                Target: {Arn: !Ref Topic, Input: '{}', RoleArn: !Sub 'arn:aws:iam::${AWS::AccountId}:role/scheduler'}}
            """;
        SchedulerClient scheduler = stack.node.client(SchedulerClient.builder());
        stack.deploy(
                template.formatted("one", ", State: DISABLED, StartDate: '2099-01-01T00:00:00.000Z'"), "Schedule.Arn");
        String arn = stack.attribute("Schedule.Arn");
        assertThat(scheduler.listSchedules(r -> {}).schedules())
                .extracting(each -> each.arn(), each -> each.stateAsString())
                .containsExactly(tuple(arn, "DISABLED"));
        stack.deploy(template.formatted("one", ""));
        assertThat(scheduler.listSchedules(r -> {}).schedules())
                .extracting(each -> each.arn(), each -> each.stateAsString())
                .containsExactly(tuple(arn, "ENABLED"));
        stack.deploy(template.formatted("two", ""));
        assertThat(scheduler.listSchedules(r -> {}).schedules())
                .extracting(each -> each.groupName())
                .containsExactly("two");
        stack.delete();
        assertThat(scheduler.listScheduleGroups(r -> {}).scheduleGroups())
                .extracting(each -> each.name())
                .containsExactly("default");
    }

    private Map<String, String> topicAttributes() {
        return sns.getTopicAttributes(r -> r.topicArn(stack.id("Topic"))).attributes();
    }
}
