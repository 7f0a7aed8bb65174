package io.gantry.control.kernel.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import org.junit.jupiter.api.Test;

final class AwsEndpointsPolicyTest {
    private static final InstallationIdentity REALM =
            new InstallationIdentity("us-east-1", "123456789012", new InstallationIdentity.AccessKey("id", "secret"));

    private static Boolean after(Command... commands) {
        State state = State.EMPTY;
        for (Command command : commands) {
            state = Transitions.apply(state, command, 1).state();
        }
        return state.policy().awsEndpoints();
    }

    @Test
    void isOnInANewInstallationUntilTheOperatorTurnsItOff() {
        var founded = new Command.FoundRealm(REALM, true);
        assertThat(after(founded, new Command.SetPolicy(Policy.DEFAULT))).isTrue();
        assertThat(after(
                        founded,
                        new Command.SetPolicy(Policy.DEFAULT.withAwsEndpoints(false)),
                        new Command.SetPolicy(Policy.DEFAULT)))
                .isFalse();
    }

    @Test
    void staysOffInOneThatAnEarlierReleaseFounded() {
        assertThat(after(
                        new Command.FoundRealm(REALM),
                        new Command.FoundRealm(REALM, true),
                        new Command.SetPolicy(Policy.DEFAULT)))
                .isNull();
    }
}
