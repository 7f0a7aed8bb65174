package io.gantry.control.kernel.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.disk.DiskException;
import io.gantry.control.kernel.raft.Group;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis is a stand-in that answers as the real one does when a disk is slow or fails. */
class DurabilityGateTest {
    private static final AppendEntriesRequestProto ENTRIES = AppendEntriesRequestProto.newBuilder()
            .addEntries(LogEntryProto.newBuilder())
            .build();

    @TempDir
    Path directory;

    private final List<Throwable> failures = new ArrayList<>();

    @BeforeEach
    void hasVotedForN1InTerm4() throws Exception {
        Files.createDirectory(directory.resolve("current"));
        writeVote("term=4\nvotedFor=n1\n");
    }

    private void writeVote(String vote) throws IOException {
        Files.writeString(directory.resolve("current").resolve("raft-meta"), vote);
    }

    @Test
    void entriesAreNotTakenWhileTheDiskIsBusyWithEarlierOnes() throws Exception {
        var busy = new CountDownLatch(1);
        var begun = new CountDownLatch(1);
        RaftServer slow = ratis((_, _, _) -> {
            begun.countDown();
            busy.await();
            return reply(AppendResult.INCONSISTENCY, 4, 0);
        });
        DurabilityGate gate = gate();
        var first = CompletableFuture.supplyAsync(() -> append(gate, slow));
        assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(() -> gate.append(slow, ENTRIES)).isInstanceOf(ServerNotReadyException.class);
        busy.countDown();
        assertThat(first.get(10, TimeUnit.SECONDS)).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(append(gate, slow)).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(failures).isEmpty();
    }

    @Test
    void noVoteIsGivenOrAskedForWhileEntriesAreOnTheirWayIntoTheLog() throws Exception {
        DurabilityGate gate = gate();
        RaftServer slow = ratis((_, _, _) -> {
            assertRefusedMeanwhile(() -> gate.vote(voting(4), asks("n1")));
            assertRefusedMeanwhile(() -> gate.campaign(voting(4)::requestVote, asks("n1")));
            return reply(AppendResult.INCONSISTENCY, 4, 0);
        });
        gate.append(slow, ENTRIES);
        assertThat(gate.vote(voting(4), asks("n1")).getTerm()).isEqualTo(4);
        assertThat(failures).isEmpty();
    }

    @Test
    void entriesAreNotTakenWhileAVoteIsDecided() throws Exception {
        DurabilityGate gate = gate();
        RaftServer slow = ratis((_, method, arguments) -> {
            assertRefusedMeanwhile(() -> gate.append(appended(4, 9, 9), ENTRIES));
            return method.invoke(voting(4), arguments);
        });
        gate.vote(slow, asks("n1"));
        assertThat(append(gate, appended(4, 9, 9))).isEqualTo(AppendResult.SUCCESS);
    }

    private static void assertRefusedMeanwhile(Callable<?> request) {
        var answer = new FutureTask<>(request);
        Thread.ofPlatform().start(answer);
        assertThatThrownBy(() -> answer.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(ServerNotReadyException.class);
    }

    @Test
    void entriesAreNotAcknowledgedBeforeTheyAreForcedToTheDisk() throws Exception {
        DurabilityGate gate = gate();
        assertThat(append(gate, appended(4, 9, 9))).isEqualTo(AppendResult.SUCCESS);
        assertThatThrownBy(() -> gate.append(appended(4, 10, 9), ENTRIES))
                .isInstanceOf(ServerNotReadyException.class)
                .hasMessageContaining("10");
    }

    @Test
    void nothingIsAcknowledgedInATermThatCouldNotBeWritten() {
        DurabilityGate gate = gate();
        assertThatThrownBy(() -> gate.append(appended(5, 9, 9), ENTRIES)).isInstanceOf(DiskException.class);
        assertThat(failures).hasSize(1);
        assertThatThrownBy(() -> gate.append(appended(4, 9, 9), ENTRIES)).isInstanceOf(ServerNotReadyException.class);
    }

    @Test
    void aVoteIsGivenOnlyIfItIsInItsFile() throws Exception {
        DurabilityGate gate = gate();
        assertThat(gate.vote(voting(4), asks("n1")).getTerm()).isEqualTo(4);
        writeVote("term=4\nvotedFor=\n");
        DurabilityGate other = gate();
        assertThatThrownBy(() -> other.vote(voting(4), asks("n1"))).isInstanceOf(DiskException.class);
        assertThat(failures).hasSize(1);
        assertThatThrownBy(() -> other.vote(voting(4), asks("n1"))).isInstanceOf(ServerNotReadyException.class);
    }

    @Test
    void aVoteThatTheNodesOwnEarlierOneReplacedIsWrittenAgain() throws Exception {
        var request = asks("n2").toBuilder();
        request.getServerRequestBuilder().setReplyId(ByteString.copyFromUtf8("n1"));
        assertThat(gate().vote(voting(5), request.build()).getTerm()).isEqualTo(5);
        assertThat(directory.resolve("current/raft-meta")).hasContent("term=5\nvotedFor=n2\n");
        assertThat(failures).isEmpty();
    }

    @Test
    void onlyTheFirstVoteOfATermGetsOutWhateverRatisHasWritten() throws Exception {
        DurabilityGate gate = gate();
        assertThatThrownBy(() -> gate.campaign(voting(4)::requestVote, asks("n2")))
                .isInstanceOf(ServerNotReadyException.class);
        assertThat(gate.campaign(voting(4)::requestVote, asks("n1")).getTerm()).isEqualTo(4);
        writeVote("term=4\nvotedFor=n2\n");
        assertThatThrownBy(() -> gate.vote(voting(4), asks("n2"))).isInstanceOf(ServerNotReadyException.class);
        assertThat(gate.campaign(voting(4)::requestVote, asks("n1")).getTerm()).isEqualTo(4);
        assertThat(failures).isEmpty();
    }

    @Test
    void aNewNodeNeitherVotesNorAsksForVotesUntilTheGateIsOpened() throws Exception {
        DurabilityGate gate = gate();
        gate.shut("founding");
        assertThatThrownBy(() -> gate.vote(voting(4), asks("n1"))).isInstanceOf(ServerNotReadyException.class);
        assertThatThrownBy(() -> gate.campaign(voting(4)::requestVote, asks("n1")))
                .isInstanceOf(ServerNotReadyException.class);
        gate.open();
        assertThat(gate.vote(voting(4), asks("n1")).getTerm()).isEqualTo(4);
    }

    @Test
    void theVoteOfANodeThatHasNotBeenSentAnythingYetCounts() throws Exception {
        var nothing = TermIndexProto.newBuilder().setTerm(0).setIndex(-1).build();
        var something = TermIndexProto.newBuilder().setTerm(1).setIndex(0).build();
        assertThat(gate().campaign(having(nothing)::requestVote, asks("n1")).hasLastEntry())
                .isFalse();
        assertThat(gate().campaign(having(something)::requestVote, asks("n1")).getLastEntry())
                .isEqualTo(something);
    }

    private static RaftServer having(TermIndexProto last) {
        return ratis((_, _, _) ->
                RequestVoteReplyProto.newBuilder().setLastEntry(last).build());
    }

    @Test
    void aDiskThatTakesItsTimeIsNotTakenForOneThatFails() throws Exception {
        Path written = directory.resolve("current").resolve("raft-meta.tmp");
        DurabilityGate gate = gate();
        for (int i = 0; i < 10; i++) {
            gate.look(5);
        }
        assertThat(failures).as("while the writer is stalled").isEmpty();
        Files.createFile(written);
        gate.look(5);
        assertThat(failures).isEmpty();
        Files.delete(written);
        gate.look(5);
        assertThat(failures)
                .singleElement(InstanceOfAssertFactories.THROWABLE)
                .hasMessageContaining("term 5 cannot be written");
    }

    /** As Ratis writes both through the same file. */
    @Test
    void aVoteThatGotInTheWayOfTheNodesOwnIsWrittenAgain() throws Exception {
        var overtaken = new AtomicBoolean(true);
        RaftServer voter = voting(4);
        RaftServer racing = ratis((_, method, arguments) -> {
            if (overtaken.getAndSet(false)) {
                throw new NoSuchFileException("raft-meta.tmp");
            }
            return method.invoke(voter, arguments);
        });
        assertThat(gate().vote(racing, asks("n1")).getTerm()).isEqualTo(4);
        assertThat(failures).isEmpty();
    }

    @Test
    void aTermThatGotInTheWayOfTheNodesOwnVoteIsWrittenAgain() throws Exception {
        var entries = ENTRIES.toBuilder().setLeaderTerm(5).build();
        RaftStorageMetadataFile file = proxy(RaftStorageMetadataFile.class, (_, _, arguments) -> {
            writeVote("term=%d\nvotedFor=\n".formatted(term(arguments)));
            return null;
        });
        RaftStorage storage = proxy(RaftStorage.class, (_, _, _) -> file);
        RaftLog log = proxy(RaftLog.class, (_, _, _) -> 9L);
        RaftServer.Division division = proxy(
                RaftServer.Division.class, (_, method, _) -> method.getName().equals("getRaftLog") ? log : storage);
        var overtaken = new AtomicBoolean(true);
        RaftServer racing = ratis((_, method, _) -> {
            if (method.getName().equals("getDivision")) {
                return division;
            }
            if (overtaken.getAndSet(false)) {
                throw new NoSuchFileException("raft-meta.tmp");
            }
            return reply(AppendResult.SUCCESS, 5, 9);
        });
        assertThat(gate().append(racing, entries).getTerm()).isEqualTo(5);
        assertThat(failures).isEmpty();
    }

    private static long term(Object[] arguments) {
        return ((RaftStorageMetadata) arguments[0]).getTerm();
    }

    private DurabilityGate gate() {
        return new DurabilityGate(Group.FOUNDED, directory, failures::add);
    }

    private static AppendResult append(DurabilityGate gate, RaftServer server) {
        try {
            return gate.append(server, ENTRIES).getResult();
        } catch (IOException refused) {
            throw new AssertionError(refused);
        }
    }

    private static RaftServer appended(long term, long match, long forced) {
        RaftLog log = proxy(RaftLog.class, (_, _, _) -> forced);
        RaftServer.Division division = proxy(RaftServer.Division.class, (_, _, _) -> log);
        return ratis((_, method, _) ->
                method.getName().equals("getDivision") ? division : reply(AppendResult.SUCCESS, term, match));
    }

    private static AppendEntriesReplyProto reply(AppendResult result, long term, long match) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setTerm(term)
                .setMatchIndex(match)
                .build();
    }

    private static RaftServer voting(long term) {
        return ratis((_, _, _) -> RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
                .setTerm(term)
                .build());
    }

    private static RequestVoteRequestProto asks(String candidate) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(candidate)))
                .setCandidateTerm(4)
                .build();
    }

    private static RaftServer ratis(InvocationHandler answers) {
        return proxy(RaftServer.class, answers);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }
}
