package io.gantry.control;

import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Schema;

/** The schema of this module's tests, which use no service. */
public final class PlatformTestSchema implements Schema.Source {
    @Override
    public void declare(Schema.Builder schema) {
        ResourceCommands.declare(schema);
        Waivers.declare(schema);
    }
}
