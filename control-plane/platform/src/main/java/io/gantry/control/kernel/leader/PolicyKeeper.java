package io.gantry.control.kernel.leader;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.Command.SetPolicy;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees to it that the installation does what this node was configured to do, as long as it leads. Where nodes were
 * configured differently, the policy changes with the leader.
 */
public final class PolicyKeeper {
    private static final Logger log = LoggerFactory.getLogger(PolicyKeeper.class);

    private final CommandLog commands;
    private final Policy configured;

    public PolicyKeeper(CommandLog commands, Policy configured) {
        this.commands = commands;
        this.configured = configured;
    }

    void proposeIfOther(State state) {
        Policy wanted = configured;
        if (wanted.trafficEncryption() == null) {
            wanted = wanted.withTrafficEncryption(state.policy().trafficEncryption());
        }
        if (wanted.awsEndpoints() == null) {
            wanted = wanted.withAwsEndpoints(state.policy().awsEndpoints());
        }
        if (state.policy().equals(wanted)) {
            return;
        }
        log.atInfo()
                .addKeyValue("before", state.policy())
                .addKeyValue("now", wanted)
                .log("the policy of the installation changes");
        // If the log does not take it, the leader asks again.
        var _ = commands.submit(new SetPolicy(wanted));
    }
}
