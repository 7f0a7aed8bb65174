package io.gantry.control.services.engines.plan;

import io.gantry.control.kernel.state.Command;
import software.amazon.awssdk.core.SdkPojo;

/** One change to what a server runs on. */
public sealed interface Step {
    /** A command. */
    record Commit(Command command) implements Step {}

    /** A call of the node's own API. */
    record Call(SdkPojo request) implements Step {}
}
