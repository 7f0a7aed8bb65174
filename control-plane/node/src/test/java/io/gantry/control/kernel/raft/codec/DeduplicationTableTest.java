package io.gantry.control.kernel.raft.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.raft.AppliedIndex;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.ReplicaStateMachine;
import io.gantry.control.kernel.raft.Seed;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.DefinitionCommand.RegisterTaskDefinition;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

class DeduplicationTableTest {
    private static final Command FOUND = new Command.FoundRealm(
            new InstallationIdentity("us-east-1", "123456789012", new InstallationIdentity.AccessKey("A", "S")));
    private static final Command REGISTER = new RegisterTaskDefinition(
            TaskDefinition.builder().family("app").build(),
            List.of(),
            new Footprint(new Resources(1, 1), List.of(), List.of()));
    private static final Reply FIRST = new EcsReply.Registered(new TaskDefinitionKey("app", 1));
    private static final Reply SECOND = new EcsReply.Registered(new TaskDefinitionKey("app", 2));

    private final VirtualTime time = new VirtualTime();
    private final ClientId carrier = ClientId.randomId();
    private final ReplicaStateMachine machine =
            new ReplicaStateMachine(config(), new Seed(Path.of("none")), new AppliedIndex(time), new NoEvents());
    private long index;

    private RaftConfig config() {
        return new RaftConfig(
                "n1",
                List.of(new RaftConfig.Peer("n1", "127.0.0.1", 1)),
                "127.0.0.1",
                Path.of("none"),
                LogTiming.DEFAULT,
                RaftConfig.Limits.USUAL,
                time);
    }

    private static final class NoEvents implements ReplicaStateMachine.Events {
        @Override
        public void leaderMayHaveChanged(@Nullable RaftPeerId leader) {}

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError(cause);
        }
    }

    private static StateMachineLogEntryProto batch(ClientId from, long call, long atMillis, Command command) {
        var batch = ByteBuffer.wrap(LogCodec.batch(List.of(LogCodec.encode(command))));
        return StateMachineLogEntryProto.newBuilder()
                .setClientId(from.toByteString())
                .setCallId(call)
                .setLogData(UnsafeByteOperations.unsafeWrap(LogCodec.entry(atMillis, batch)))
                .build();
    }

    private static Batch call(ClientId from, long call) {
        return DeduplicationTable.batch(batch(from, call, 0, FOUND));
    }

    private List<Reply> apply(ClientId from, long call, Command command) {
        var entry = LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(++index)
                .setStateMachineLogEntry(batch(from, call, time.nowMillis(), command))
                .build();
        var context = TransactionContext.newBuilder()
                .setStateMachine(machine)
                .setLogEntry(entry)
                .setServerRole(RaftPeerRole.FOLLOWER)
                .build();
        return Replies.of(machine.applyTransaction(context).join());
    }

    @Test
    void aBatchThatComesTwiceIsAppliedOnceAndAnsweredTwice() {
        apply(carrier, 1, FOUND);
        assertThat(apply(carrier, 2, REGISTER)).containsExactly(FIRST);
        assertThat(apply(carrier, 2, REGISTER)).containsExactly(FIRST);
        assertThat(ClusterState.of(machine.state()).taskDefinitions().size()).isEqualTo(1);
        assertThat(apply(carrier, 3, REGISTER)).containsExactly(SECOND);
        assertThat(apply(ClientId.randomId(), 3, REGISTER)).hasSize(1);
        assertThat(ClusterState.of(machine.state()).taskDefinitions().size()).isEqualTo(3);
    }

    @Test
    void aBatchThatItsCarrierHasGivenUpIsNotAppliedAfterTheNext() {
        apply(carrier, 1, FOUND);
        apply(carrier, 3, REGISTER);
        assertThat(apply(carrier, 2, REGISTER)).isEmpty();
        assertThat(ClusterState.of(machine.state()).taskDefinitions().size()).isEqualTo(1);
        assertThat(machine.getLastAppliedTermIndex().getIndex()).isEqualTo(3);
    }

    @Test
    void snapshotsRememberWhatWasDelivered(@TempDir Path directory) throws Exception {
        var answer = new Replies(List.of(FIRST, new Reply.Done()));
        StateMachineLogEntryProto batch = batch(carrier, 7, 0, REGISTER);
        DeduplicationTable before = DeduplicationTable.NONE.plus(DeduplicationTable.batch(batch), 5, answer);
        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 1, 1, machine.state(), before);
        DeduplicationTable after = SnapshotFile.read(file).deliveries();
        assertThat(after.answered(DeduplicationTable.batch(batch))).isEqualTo(answer);
        assertThat(after.answered(call(carrier, 8))).isNull();
        assertThat(after.rows()).isEqualTo(before.rows());
    }

    @Test
    void carriersThatAreGoneAreForgotten() {
        var answer = new Replies(List.of());
        DeduplicationTable deliveries = DeduplicationTable.NONE
                .plus(call(carrier, 1), 0, answer)
                .plus(call(ClientId.randomId(), 1), 1, answer)
                .plus(call(carrier, 2), DeduplicationTable.KEPT_MILLIS, answer)
                .plus(call(ClientId.randomId(), 1), DeduplicationTable.KEPT_MILLIS + 2, answer);
        assertThat(deliveries.latest().size()).isEqualTo(2);
        assertThat(deliveries.answered(call(carrier, 2))).isEqualTo(answer);
    }
}
