package io.gantry.control.services.ssm.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;

/** Declares the state of Parameter Store. */
public final class SsmState {
    /** Parameters by {@link StoredParameter#idOf}. */
    public static final ResourceType<StoredParameter> PARAMETERS = ResourceType.of(
                    "ssm.parameters",
                    StoredParameter.class,
                    id -> new Rejected("ParameterNotFound", "Parameter " + id + " not found."))
            .quota(10_000, "ParameterLimitExceeded")
            .tooManyTags("TooManyTagsError")
            .build();

    private SsmState() {}

    public static void declare(Schema.Builder schema) {
        PARAMETERS.declare(schema);
    }
}
