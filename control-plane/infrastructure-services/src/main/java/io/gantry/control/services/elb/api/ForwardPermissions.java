package io.gantry.control.services.elb.api;

import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ForwardActions;
import java.util.Map;

/** Derives the permission that another service needs to shift traffic. */
public final class ForwardPermissions {
    private ForwardPermissions() {}

    /** To change the weights of a listener or a rule. */
    public static Permission of(View view, String arn) {
        Resource<?> listener = ForwardActions.listener(view, arn);
        Resource<?> rule = ElbState.RULES.find(view, arn);
        return listener != null
                ? Permission.of("elasticloadbalancing:ModifyListener", listener.id())
                        .withResourceTags(listener.tags())
                : Permission.of("elasticloadbalancing:ModifyRule", arn)
                        .withResourceTags(rule == null ? Map.of() : rule.tags());
    }
}
