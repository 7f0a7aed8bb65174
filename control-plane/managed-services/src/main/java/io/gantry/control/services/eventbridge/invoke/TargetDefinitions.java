package io.gantry.control.services.eventbridge.invoke;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.eventbridge.model.Target;

/** Lists the task definitions that targets name, as they spell them. */
public final class TargetDefinitions {
    private TargetDefinitions() {}

    /** Those of all rules of an account and region, enabled or not. */
    public static Stream<String> ofRules(State region) {
        return EventBridgeState.RULES
                .list(region, "")
                .flatMap(row -> row.model().targets().stream())
                .flatMap(each -> of(each.target()));
    }

    /** Those of a target that has been validated. */
    public static Stream<String> of(Target target) {
        if (TargetKind.of(target.arn()) == TargetKind.OPERATION) {
            var request = TargetRequests.operation(target.arn(), Objects.requireNonNullElse(target.input(), "{}"));
            return RequestMembers.texts(request, "taskDefinition").stream();
        }
        return Stream.ofNullable(target.ecsParameters()).map(ecs -> ecs.taskDefinitionArn());
    }
}
