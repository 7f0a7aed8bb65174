package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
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

class ApplyFailureTest {
    private final VirtualTime time = new VirtualTime();
    private final List<Throwable> reported = new ArrayList<>();
    private final ReplicaStateMachine machine = new ReplicaStateMachine(
            time,
            RaftConfig.Limits.USUAL,
            Release.OWN,
            new Seed(Path.of("none")),
            new AppliedIndex(time),
            new ReplicaStateMachine.Events() {
                @Override
                public void leaderMayHaveChanged(@Nullable RaftPeerId leader) {}

                @Override
                public void failed(Throwable cause) {
                    reported.add(cause);
                }
            });

    @Test
    void anErrorOfTheJvmInApplyIsReportedToTheNode() {
        var error = new NoClassDefFoundError("a replaced library");
        machine.witness((_, _) -> {
            throw error;
        });

        assertThatThrownBy(() -> machine.applyTransaction(firstEntry()).join()).hasMessage("cannot apply entry 1");
        assertThat(reported).containsExactly(error);
    }

    private TransactionContext firstEntry() {
        var key = new InstallationIdentity.AccessKey("A", "S");
        var command = new Command.FoundRealm(new InstallationIdentity("us-east-1", "123456789012", key));
        var batch = ByteBuffer.wrap(LogCodec.batch(List.of(LogCodec.encode(command))));
        var data = StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(UnsafeByteOperations.unsafeWrap(LogCodec.entry(0, batch)));
        var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(1).setStateMachineLogEntry(data);
        return TransactionContext.newBuilder()
                .setStateMachine(machine)
                .setLogEntry(entry.build())
                .setServerRole(RaftPeerRole.FOLLOWER)
                .build();
    }
}
