package io.gantry.control.services.fis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage.GantryFaultMessage;
import io.gantry.common.acs.AcsMessage.GantryFaultStatusMessage;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.fault.FaultStatus.State;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.services.cloudformation.Stacks;
import io.gantry.control.services.ecs.agent.FakeTaskWorker;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.fis.FisClient;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.Experiment;
import software.amazon.awssdk.services.iam.IamClient;
import tools.jackson.databind.json.JsonMapper;

/** Experiments on a worker that reports what a test tells it to. */
class ExperimentsTest {
    private static final String TASKS = """
            {"resourceType": "aws:ecs:task", "parameters": {"cluster": "default"}, "selectionMode": "%s"}""";
    private static final String STRESS = """
            "stress": {"actionId": "aws:ecs:task-cpu-stress", "parameters": {"duration": "PT1M"}, "targets": {"Tasks": "t"}}""";
    private static final String STOP = """
            "stop": {"actionId": "aws:ecs:stop-task", "targets": {"Tasks": "t"}}""";
    private static final String LOSE = """
            "lose": {"actionId": "gantry:worker:lose", "parameters": {"duration": "PT1M"}, "targets": {"Workers": "t"}}""";
    private static final String ZONE = """
            {"resourceType": "gantry:worker", "parameters": {"availabilityZone": "us-east-1a"}, "selectionMode": "ALL"}""";

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private FisClient fis = node.client(FisClient.builder());
    private FakeTaskWorker worker;
    private List<DesiredFault> faults = List.of();
    private List<Task> tasks;

    @BeforeEach
    void runFourTasks() {
        ecs.createCluster(r -> r.clusterName("default"));
        worker = new FakeTaskWorker(
                node, Map.of(GantryFaultMessage.CAPABILITY, "", "ecs.availability-zone", "us-east-1a"), message -> {
                    if (message instanceof GantryFaultMessage(List<DesiredFault> listed)) {
                        faults = listed;
                    }
                });
        ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("one")
                        .memory(64)
                        .build()));
        tasks = new ArrayList<>(
                ecs.runTask(r -> r.taskDefinition("web").count(3)).tasks());
        tasks.addAll(ecs.runTask(r -> r.taskDefinition("web")
                        .startedBy("me")
                        .tags(Tag.builder().key("ready").value("yes").build()))
                .tasks());
        pass(2);
    }

    private void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    private String template(String target, String actions, String more) {
        String json = """
                {"description": "d", "roleArn": "arn:aws:iam::%s:role/chaos", "stopConditions": [{"source": "none"}],
                 "targets": {"t": %s}, "actions": {%s} %s}""".formatted(TestNode.ACCOUNT, target, actions, more);
        return fis.createExperimentTemplate(
                        SdkJson.read(JsonMapper.shared().readTree(json), CreateExperimentTemplateRequest.class))
                .experimentTemplate()
                .id();
    }

    private String start(String target, String actions, String more) {
        String template = template(target, actions, more);
        String id = fis.startExperiment(r -> r.experimentTemplateId(template))
                .experiment()
                .id();
        pass(1);
        return id;
    }

    private void report(State state, String reason) {
        worker.reply(new GantryFaultStatusMessage(faults.stream()
                .map(fault -> new FaultStatus(fault.id(), state, reason))
                .toList()));
        pass(1);
    }

    private Experiment experiment(String id) {
        return fis.getExperiment(r -> r.id(id)).experiment();
    }

    private String status(String id) {
        return experiment(id).state().statusAsString();
    }

    @ParameterizedTest
    @CsvSource({"ALL, 4", "COUNT(3), 3", "COUNT(9), 4", "PERCENT(60), 2"})
    void aFaultReachesTheChosenTasksAndCompletesWhenItHasEnded(String mode, int count) {
        String id = start(TASKS.formatted(mode), STRESS, "");
        assertThat(faults).hasSize(count).allSatisfy(fault -> {
            assertThat(fault.remainingMillis()).isBetween(59_000L, 60_000L);
            assertThat(fault.spec().stress()).isEqualTo(new FaultSpec.Stress(FaultSpec.Resource.CPU, null, 0, 100));
        });
        report(State.ACTIVE, null);
        pass(60);
        assertThat(status(id)).isEqualTo("running");

        report(State.ENDED, null);
        assertThat(status(id)).isEqualTo("completed");
        assertThat(faults).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"resourceTags\": {\"ready\": \"yes\"}",
                "\"filters\": [{\"path\": \"StartedBy\", \"values\": [\"other\", \"me\"]}]",
                "\"resourceArns\": [\"ARN\"]"
            })
    void aTargetSelectsByTagFilterOrArn(String selector) {
        String arn = tasks.getLast().taskArn();
        String id = start(
                "{\"resourceType\": \"aws:ecs:task\", \"selectionMode\": \"ALL\", " + selector.replace("ARN", arn)
                        + "}",
                STOP,
                "");
        assertThat(status(id)).isEqualTo("completed");
        assertThat(ecs.listTasks(r -> r.desiredStatus("STOPPED")).taskArns()).containsExactly(arn);
    }

    @Test
    void aFaultThatIsNotInjectedFailsTheExperiment() {
        String refused = start(
                TASKS.formatted("ALL"), STRESS + ", " + STOP.replace("}}", "}, \"startAfter\": [\"stress\"]}"), "");
        report(State.FAILED, "no cgroup");
        assertThat(status(refused)).isEqualTo("failed");
        assertThat(experiment(refused).state().reason()).contains("no cgroup");
        assertThat(experiment(refused).actions().get("stop").state().statusAsString())
                .isEqualTo("cancelled");

        String silent = start(TASKS.formatted("ALL"), STRESS, "");
        pass(70);
        assertThat(status(silent)).isEqualTo("failed");
        assertThat(experiment(silent).state().reason()).contains("did not confirm");
        assertThat(faults).isEmpty();
    }

    @Test
    void anAlarmStopsAnExperimentOnceTheWorkerHasEndedItsFaults() {
        var cloudWatch = node.client(CloudWatchClient.builder());
        cloudWatch.putMetricAlarm(r -> r.alarmName("errors")
                .namespace("a")
                .metricName("b")
                .statistic("Sum")
                .period(300)
                .evaluationPeriods(1)
                .threshold(1.0)
                .comparisonOperator("GreaterThanThreshold")
                .treatMissingData("ignore"));
        String id = start(TASKS.formatted("ALL"), STRESS, """
                , "stopConditions": [{"source": "aws:cloudwatch:alarm", "value": "arn:aws:cloudwatch:us-east-1:%s:alarm:errors"}]""".formatted(TestNode.ACCOUNT));
        report(State.ACTIVE, null);

        cloudWatch.setAlarmState(r -> r.alarmName("errors").stateValue("ALARM").stateReason("test"));
        pass(1);
        assertThat(faults).extracting(DesiredFault::remainingMillis).containsOnly(0L);
        assertThat(status(id)).isEqualTo("stopping");

        report(State.ENDED, null);
        assertThat(status(id)).isEqualTo("stopped");
    }

    @Test
    void aDrainIsUndoneWhenTheExperimentStopsAndIsLogged() {
        var logs = node.client(CloudWatchLogsClient.builder());
        logs.createLogGroup(r -> r.logGroupName("/fis"));
        String id = start("""
                {"resourceType": "aws:ecs:cluster", "resourceArns": ["%s"], "selectionMode": "ALL"}""".formatted(tasks.getFirst().clusterArn()), """
                "drain": {"actionId": "aws:ecs:drain-container-instances", "parameters": {"duration": "PT9M", "drainagePercentage": "10"}, "targets": {"Clusters": "t"}}""", """
                , "logConfiguration": {"logSchemaVersion": 2, "cloudWatchLogsConfiguration": {"logGroupArn": "arn:aws:logs:us-east-1:%s:log-group:/fis:*"}}""".formatted(TestNode.ACCOUNT));
        assertThat(ecs.listContainerInstances(r -> r.status("DRAINING")).containerInstanceArns())
                .hasSize(1);

        fis.stopExperiment(r -> r.id(id));
        pass(1);
        assertThat(status(id)).isEqualTo("stopped");
        assertThat(ecs.listContainerInstances(r -> r.status("ACTIVE")).containerInstanceArns())
                .hasSize(1);
        assertThat(logs.getLogEvents(r -> r.logGroupName("/fis").logStreamName("/aws/fis/" + id))
                        .events())
                .extracting(event -> JsonMapper.shared()
                        .readTree(event.message())
                        .path("log_type")
                        .asString())
                .containsExactly(
                        "experiment-start", "target-resolution-end", "action-start", "action-end", "experiment-end");
    }

    @Test
    void anExperimentHasOnlyTheRightsOfItsRole() {
        var iam = node.client(IamClient.builder());
        iam.createRole(r -> r.roleName("chaos").assumeRolePolicyDocument("""
                {"Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "fis.amazonaws.com"}}]}"""));
        for (String action : List.of(STOP, STRESS)) {
            assertThat(experiment(start(TASKS.formatted("ALL"), action, ""))
                            .state()
                            .reason())
                    .contains("not authorized");
        }
        assertThat(faults).isEmpty();

        iam.attachRolePolicy(r -> r.roleName("chaos")
                .policyArn("arn:aws:iam::aws:policy/service-role/AWSFaultInjectionSimulatorECSAccess"));
        assertThat(experiment(start(ZONE, LOSE, "")).state().reason()).contains("gantry:LoseWorker");
        start(TASKS.formatted("ALL"), STRESS, "");
        assertThat(faults).hasSize(4);
    }

    @Test
    void aPolicyCanDenyOneAction() {
        fis = node.client(
                FisClient.builder(),
                TestNode.REGION,
                TestUsers.denied(node, "fis:*", "arn:aws:fis:*:*:action/aws:ecs:stop-task"));
        template(TASKS.formatted("ALL"), STRESS, "");
        assertThatThrownBy(() -> template(TASKS.formatted("ALL"), STOP, ""))
                .hasMessageContaining("action/aws:ecs:stop-task");
    }

    @Test
    void aWholeWorkerIsAffectedOnlyByTheOperatorAndOnlyIfItAllowsThat() {
        assertThat(experiment(start(ZONE, LOSE, "")).state().reason()).contains("allow-worker-faults");

        fis = node.client(FisClient.builder(), TestNode.REGION, "222222222222");
        assertThat(experiment(start(ZONE, LOSE, "")).state().reason()).contains("Only the operator's account");
        assertThat(experiment(start(TASKS.formatted("ALL"), STOP, "")).state().reason())
                .contains("empty set");
        String foreign = "{\"resourceType\": \"aws:ecs:task\", \"selectionMode\": \"ALL\", \"resourceArns\": [\"%s\"]}"
                .formatted(tasks.getFirst().taskArn());
        assertThatThrownBy(() -> template(foreign, STOP, "")).hasMessageContaining("not an ARN of this account");
        assertThat(faults).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            aws:ecs:task-cpu-stress | aws:ssm:send-command | does not support the action aws:ssm:send-command
            PT1M | 60 | must be an ISO 8601 duration
            "duration" | "time" | has no parameter time
            "Tasks" | "Pods" | must have the keys [Tasks]
            "targets" | "startAfter": ["stress"], "targets" | cycle
            "targets" | "startAfter": ["other"], "targets" | not an action
            """)
    void aTemplateIsRejectedWithItsProblem(String from, String to, String message) {
        assertThatThrownBy(() -> template(TASKS.formatted("ALL"), STRESS.replace(from, to), ""))
                .hasMessageContaining(message);
    }

    @Test
    void aStackCreatesChangesAndDeletesATemplate() {
        var stacks = new Stacks(node);
        String yaml = """
                Resources:
                  Template:
                    Type: AWS::FIS::ExperimentTemplate
                    Properties:
                      Description: stops
                      RoleArn: !Sub arn:aws:iam::${AWS::AccountId}:role/chaos
                      StopConditions: [{Source: none}]
                      Tags: {Name: %1$s}
                      Targets:
                        Some: {ResourceType: "aws:ecs:task", ResourceTags: {ready: "yes"}, SelectionMode: %1$s}
                      Actions:
                        Stop: {ActionId: "aws:ecs:stop-task", Targets: {Tasks: Some}}
                """;
        String id =
                stacks.deploy("s", yaml.formatted("COUNT(1)")).succeeded().ids().get("Template");
        stacks.deploy("s", yaml.formatted("ALL")).succeeded();
        var changed = fis.getExperimentTemplate(r -> r.id(id)).experimentTemplate();
        assertThat(changed.targets().get("Some").selectionMode()).isEqualTo("ALL");
        assertThat(changed.tags()).containsEntry("Name", "ALL");

        stacks.delete("s").succeeded();
        assertThat(fis.listExperimentTemplates(_ -> {}).experimentTemplates()).isEmpty();
    }
}
