package io.gantry.control.services.cloudwatch.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;

/** A dashboard. It belongs to an account, and is stored by name in the home region. */
public record Dashboard(String body, long modifiedAtMillis) {
    public static final ResourceType<Dashboard> TYPE = ResourceType.of(
                    "cloudwatch.dashboards",
                    Dashboard.class,
                    name -> new Rejected("ResourceNotFound", "Dashboard " + name + " does not exist"))
            .quota(500, "LimitExceeded")
            .build();
}
