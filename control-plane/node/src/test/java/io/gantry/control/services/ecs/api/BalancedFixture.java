package io.gantry.control.services.ecs.api;

import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ecs.agent.AgentPayloads;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.Task;

/** A load balancer in front of the service {@code web}, with an agent that does as it is told. */
abstract class BalancedFixture extends AwsvpcFixture {
    String instance = "";

    @BeforeEach
    void createBalancerAndWorker() {
        BalancerRows.create(fixture::submit, DefaultVpc.id(fixture.log.state()));
        instance = worker("us-east-1a");
    }

    static LoadBalancer balancer(String group) {
        return LoadBalancer.builder()
                .targetGroupArn(group)
                .containerName("main")
                .containerPort(80)
                .build();
    }

    void create(Consumer<CreateServiceRequest.Builder> change) {
        ecs.createService(r -> change.accept(r.cluster("demo")
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(2)
                .networkConfiguration(in(A))
                .loadBalancers(balancer(BalancerRows.BLUE))));
    }

    /** Creates the service and lets its targets become healthy. */
    void serve(Consumer<CreateServiceRequest.Builder> change) {
        create(change);
        pass(1);
        report(TargetRow.Health.INITIAL, true);
        pass(10);
    }

    void redeploy() {
        ecs.updateService(r -> r.cluster("demo").service("web").forceNewDeployment(true));
    }

    /** Lets the scheduler and the agent work for some seconds. */
    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            fixture.reconcile(new ServiceKey("demo", "web"));
            AgentPayloads.orders(fixture.log.state(), WorkerId.parse(id(instance)))
                    .forEach((task, status) -> fixture.report(task.toString(), status));
            fixture.time.advance(Duration.ofSeconds(1));
            fixture.submit(new Command.Tick());
        }
    }

    List<TargetRow> targets() {
        return fixture.log.state().get(Targets.TABLE).values().toList();
    }

    List<TargetRow> targets(TargetRow.Health health) {
        return targets().stream().filter(target -> target.health() == health).toList();
    }

    void report(TargetRow.Health of, boolean healthy) {
        report(targets(of), healthy);
    }

    void report(List<TargetRow> targets, boolean healthy) {
        fixture.submit(new Targets.ReportHealth(targets.stream()
                .map(target -> new TargetReport(
                        target.registrationKey(),
                        healthy,
                        healthy ? null : "Target.Timeout",
                        healthy ? null : "Request timed out"))
                .toList()));
    }

    Task owner(TargetRow target) {
        return ecs.describeTasks(r -> r.cluster("demo").tasks(target.owner()))
                .tasks()
                .getFirst();
    }

    List<String> events() {
        return service().events().stream().map(ServiceEvent::message).toList();
    }
}
