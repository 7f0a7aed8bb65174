package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gantry.control.admin.DrainReport;
import io.gantry.control.admin.PlanCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.engines.plan.ServerDrains;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import tools.jackson.databind.json.JsonMapper;

/** A plan fails with the message of the update that it predicts. */
class PlanValidationTest extends AwsvpcFixture {
    private void assertBothReject(Consumer<UpdateServiceRequest.Builder> update, String members) {
        EcsException real = catchThrowableOfType(
                EcsException.class,
                () -> ecs.updateService(r -> update.accept(r.cluster("demo").service("web"))));
        var plan = new PlanCall(
                fixture.log, fixture.context.ids(), new DrainReport(new ServerDrains(List.of()), new Random(1)));
        String request = "{'action': 'update-service', 'cluster': 'demo', 'service': 'web', %s}".formatted(members);
        assertThatThrownBy(() -> plan.answer(JsonMapper.shared().readTree(request.replace('\'', '"'))))
                .isInstanceOf(OperatorRefused.class)
                .hasMessage(real.awsErrorDetails().errorMessage());
    }

    @Test
    void percentagesThatBlockDeployments() {
        createService(0, in(A));
        assertBothReject(r -> r.deploymentConfiguration(d -> d.maximumPercent(100)), "'maximumPercent': 100");
        assertBothReject(r -> r.deploymentConfiguration(d -> d.maximumPercent(50)), "'maximumPercent': 50");
        assertBothReject(r -> r.desiredCount(5001), "'desiredCount': 5001");
    }

    @Test
    void aDefinitionThatNeedsANetworkConfiguration() {
        ecs.registerTaskDefinition(r -> r.family("bridged")
                .containerDefinitions(ApiFixture.container("main").memory(16).build()));
        ecs.createService(r ->
                r.cluster("demo").serviceName("web").taskDefinition("bridged").desiredCount(0));
        assertBothReject(r -> r.taskDefinition("web"), "'taskDefinition': 'web'");
    }

    @Test
    void aCountForADaemon() {
        ecs.createService(r -> r.cluster("demo")
                .serviceName("web")
                .taskDefinition("web")
                .schedulingStrategy("DAEMON")
                .networkConfiguration(in(A)));
        assertBothReject(r -> r.desiredCount(2), "'desiredCount': 2");
    }
}
