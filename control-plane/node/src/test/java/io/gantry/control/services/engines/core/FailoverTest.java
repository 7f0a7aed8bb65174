package io.gantry.control.services.engines.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.engines.core.Roles.Replication;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailoverTest {
    private static final String STAMP = "000000003-000000000000070-1";
    private static final String PRIMARY = "ready=true configured=" + STAMP;
    private static final String STANDBY = "following=true configured=" + STAMP;

    private static Server server(Replication replication) {
        return new Server(new Roles(3, 1, 2, 2, replication), 70, "", true, 0, Server.Status.NEW);
    }

    /** The same reports in rounds of five seconds. */
    private static Observation seen(int rounds, String primary, String standby) {
        Observation seen = Observation.NONE;
        for (int i = 0; i < rounds; i++) {
            seen = seen.next(
                    Report.parse(primary.replace(' ', '\n')), Report.parse(standby.replace(' ', '\n')), 5_000, 500);
        }
        return seen;
    }

    private static Roles next(Replication replication, Observation seen) {
        return Failover.next(server(replication), seen, true, false, false, 6_000);
    }

    @Test
    void promotesAStandbyInSyncAndClearsTheFlag() {
        assertThat(next(Replication.IN_SYNC, seen(2, "", STANDBY)))
                .isEqualTo(new Roles(4, 2, 1, 2, Replication.ASYNCHRONOUS));
    }

    @Test
    void promotesNoOtherStandbyEvenByForce() {
        for (Replication each : List.of(Replication.ASYNCHRONOUS, Replication.CATCHING_UP)) {
            assertThat(Failover.next(server(each), seen(100, "", STANDBY), true, true, false, 6_000))
                    .isEqualTo(server(each).roles());
        }
    }

    @Test
    void keepsAPrimaryThatWasSlowOnceIsReachableIsFullOrHasNoSuccessor() {
        for (Observation seen : List.of(
                seen(1, "", STANDBY),
                seen(9, "", STANDBY + " reaches_primary=true"),
                seen(9, "free_bytes=0", STANDBY),
                seen(9, "", ""))) {
            assertThat(next(Replication.IN_SYNC, seen))
                    .as("%s", seen)
                    .isEqualTo(server(Replication.IN_SYNC).roles());
        }
    }

    @Test
    void setsTheFlagOnlyWhenBothHaveTheStampAndTheStandbyHasCaughtUp() {
        String caughtUp = PRIMARY + " streaming=true synchronized=true";
        assertThat(next(Replication.ASYNCHRONOUS, seen(1, caughtUp, "")).replication())
                .isEqualTo(Replication.ASYNCHRONOUS);
        assertThat(next(Replication.ASYNCHRONOUS, seen(1, caughtUp, STANDBY)).replication())
                .isEqualTo(Replication.CATCHING_UP);
        for (Observation early : List.of(
                seen(9, PRIMARY + " streaming=true", STANDBY),
                seen(9, caughtUp.replace("70", "69"), STANDBY),
                seen(9, caughtUp, STANDBY.replace("70", "69")))) {
            assertThat(next(Replication.CATCHING_UP, early).replication()).isEqualTo(Replication.CATCHING_UP);
        }
        assertThat(next(Replication.CATCHING_UP, seen(1, caughtUp, STANDBY)).replication())
                .isEqualTo(Replication.IN_SYNC);
    }

    @Test
    void releasesThePrimaryFromASilentStandby() {
        assertThat(next(Replication.IN_SYNC, seen(2, PRIMARY, "")))
                .isEqualTo(server(Replication.ASYNCHRONOUS).roles());
    }

    @Test
    void keepsTheOtherCopyUntilThePrimaryWorks() {
        assertThat(Failover.next(server(Replication.ASYNCHRONOUS), seen(9, "", ""), false, false, true, 6_000)
                        .standby())
                .isEqualTo(2);
        assertThat(Failover.next(server(Replication.ASYNCHRONOUS), seen(1, PRIMARY, ""), true, false, true, 6_000)
                        .standby())
                .isEqualTo(3);
    }

    @Test
    @Fuzzing
    void anyReportLeavesThePrimaryAmongTheMembers() {
        var fuzzer = new Fuzzer();
        fuzzer.run(
                _ -> fuzzer.mutate(
                        ("free_bytes=12 accepted=" + STAMP + ' ' + PRIMARY).getBytes(StandardCharsets.UTF_8)),
                bytes -> {
                    Observation seen = seen(2, new String(bytes, StandardCharsets.UTF_8), STANDBY);
                    assertThat(Failover.next(server(Replication.IN_SYNC), seen, true, false, false, 6_000)
                                    .primary())
                            .isIn(1, 2);
                    assertThat(seen.primary().values().values()).allMatch(value -> value.matches("\\p{Print}*"));
                });
    }

    @Test
    void promotesWhenThePrimarysDiskHangs() {
        assertThat(next(
                                Replication.IN_SYNC,
                                seen(
                                        1,
                                        PRIMARY + " streaming=true unflushed_seconds=100",
                                        STANDBY + " reaches_primary=true"))
                        .primary())
                .isEqualTo(2);
    }

    @Test
    void aRestoreAndARecoveryDistrustTheRoles() {
        var node = new TestNode();
        node.submit(new ResourceCommands.PutResource(Resource.of("s", server(Replication.IN_SYNC))));
        State state = node.context.replica().state();
        for (State each : List.of(
                Transitions.recovered(state),
                Transitions.apply(state.asRestored(), new Command.Tick(), 0).state())) {
            assertThat(EngineState.SERVERS.find(each, "s").model()).isEqualTo(server(Replication.UNVERIFIED));
        }
    }

    @Test
    void onlyAStandbyWithDataReplacesAPrimaryThatIsGone() {
        Roles roles = server(Replication.ASYNCHRONOUS).roles();
        assertThat(Failover.rescue(roles, seen(99, "", STANDBY)).primary()).isEqualTo(2);
        assertThat(Failover.rescue(roles, seen(99, "", "has_data=true")).primary())
                .isEqualTo(2);
        assertThat(Failover.rescue(roles, seen(99, "", "has_data=false"))).isEqualTo(roles);
        assertThat(Failover.rescue(roles, seen(99, "", ""))).isEqualTo(roles);
    }
}
