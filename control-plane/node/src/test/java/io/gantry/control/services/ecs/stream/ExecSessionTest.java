package io.gantry.control.services.ecs.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.stream.StreamControl;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ExecSessionTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final String STDIN = "bytes:\0";
    private static final String STDOUT = "\1";
    private static final String STDERR = "\2";

    @AutoClose
    private final Site site = new Site(2, Duration.ofSeconds(5));

    private final ExecSession session;

    ExecSessionTest() throws Exception {
        var commands = new TaskCommands();
        commands.bind(site.streams);
        var state = site.cluster.log.state();
        session = commands.session(
                state.realm().home(), ClusterState.of(state).tasks().get(site.task), List.of("loop"));
    }

    @Test
    void oneStreamCarriesEachRequestAndItsReply() throws Exception {
        var first = session.call("one");
        End worker = site.dial(site.order());
        assertThat(worker.next()).isEqualTo(STDIN + "one");
        worker.write(STDOUT + "in two ");
        worker.write(STDERR + "a warning");
        worker.write(STDOUT + "parts 0\0");
        assertThat(first).succeedsWithin(LIMIT).isEqualTo("in two parts");
        assertThat(session.ping()).succeedsWithin(LIMIT);

        var second = session.call("two");
        assertThat(worker.next()).isEqualTo(STDIN + "two");
        worker.write(STDOUT + " 120\0");
        assertThat(second).failsWithin(LIMIT).withThrowableThat().withMessageEndingWith("exit status 120");
        assertThat(site.orders).isEmpty();
        session.close();
        assertThat(worker.closed()).isEqualTo(1001);
    }

    @Test
    void theEndOfTheCommandFailsItsCalls() throws Exception {
        var call = session.call("one");
        site.dial(site.order()).say(new StreamControl.Exit(137).encode());
        assertThat(call).failsWithin(LIMIT).withThrowableThat().withMessageEndingWith("exit status 137");
        assertThat(session.closed()).isDone();
        assertThat(session.call("two")).isCompletedExceptionally();
    }
}
