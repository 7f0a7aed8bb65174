package io.gantry.control.aws.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.CoreFixture;
import org.junit.jupiter.api.Test;

class CallersTest {
    private static final Identity NOWHERE = new Identity("AKIA", "Not a region!", "ecs");

    @Test
    void aRequestForARegionThatCannotBeIsRefusedAndStillTakenNoteOf() {
        State state = new CoreFixture(1).state().state();
        assertThatThrownBy(() -> Callers.namespace(state, NOWHERE)).isInstanceOf(WireException.class);
        assertThat(Callers.realm(state, NOWHERE)).isEqualTo(state.realm());
        assertThat(Callers.realm(State.EMPTY, NOWHERE)).isNull();
    }
}
