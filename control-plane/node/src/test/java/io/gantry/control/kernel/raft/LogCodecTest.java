package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.TaskId;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Records;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.command.EcsCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskOrigin;
import io.gantry.control.services.ecs.core.state.WorkerLoad;
import io.gantry.control.services.ecs.core.state.WorkerRegistration;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogCodecTest {
    /** The commands of ECS, of the kernel and of request faults that random histories contain. */
    private static List<Class<?>> levelOneCommands() {
        var families = new ArrayList<>(List.of(EcsCommand.class.getPermittedSubclasses()));
        families.addAll(List.of(Command.class, FaultState.class));
        return families.stream()
                .flatMap(family -> Stream.of(family.getDeclaredClasses()))
                .filter(type -> Command.class.isAssignableFrom(type) && type != Command.Atomic.class)
                .toList();
    }

    @Test
    void everyCommandAndReplyHasAName() {
        for (Class<?> command : levelOneCommands()) {
            assertThat(Schema.installed().commands().nameOf(command)).isNotBlank();
        }
        for (Class<?> reply : EcsReply.class.getPermittedSubclasses()) {
            assertThat(Schema.installed().replies().nameOf(reply)).isNotBlank();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void commandsComeBackAsTheyWere(long seed) {
        var commands = new RandomCommands(seed);
        var kinds = new HashSet<Class<?>>();
        State state = State.EMPTY;
        for (int i = 0; i <= 4_000; i++) {
            // A random history never sets the time back.
            Command command = i < 4_000 ? commands.next(state) : new Command.RewindTime();
            kinds.add(command.getClass());
            state = Transitions.apply(state, command, i).state();
            byte[] batch = LogCodec.batch(List.of(LogCodec.encode(command)));
            var entry = LogCodec.decodeEntry(ByteBuffer.wrap(LogCodec.entry(i, bytes(batch))));
            assertThat(entry).isEqualTo(new LogCodec.Entry(i, List.of(command)));
        }
        assertThat(kinds).hasSize(levelOneCommands().size());
    }

    @Test
    void repliesComeBackAsTheyWere() {
        var ids = new IdSource(new VirtualTime(), new SplittableRandom(1));
        List<Reply> replies = List.of(
                new Reply.Done(),
                new EcsReply.Registered(new TaskDefinitionKey("web:x", 7)),
                new EcsReply.WorkerRegistered(ids.worker()),
                new EcsReply.Connected(42),
                new EcsReply.Conflict(List.of(ids.task())),
                new EcsReply.Started(List.of(ids.task(), ids.task()), List.of()),
                new Reply.Refused(Reply.Cause.STALE, "too late"),
                new EcsReply.Protected(List.of(ids.task()), List.of(ids.task())));
        byte[] encoded = LogCodec.encodeReplies(replies);
        assertThat(LogCodec.decodeReplies(bytes(encoded))).isEqualTo(replies);
    }

    @Test
    void missingMembersAreNullZeroOrEmptyAndUnknownOnesIgnored() {
        byte[] bytes = batch("observe", Map.of("observations", List.of(Map.of("new", 1))));
        var observe =
                (TaskCommand.ObserveTasks) LogCodec.decodeBatch(bytes(bytes)).getFirst();
        assertThat(observe.observations().getFirst().containers()).isEmpty();
        assertThat(observe.observations().getFirst().status()).isNull();
        assertThat(observe.observations().getFirst().pullStartedAt()).isZero();

        byte[] seen = batch("observe", Map.of("observations", List.of(Map.of("containers", List.of(Map.of())))));
        observe = (TaskCommand.ObserveTasks) LogCodec.decodeBatch(bytes(seen)).getFirst();
        assertThat(observe.observations().getFirst().containers().getFirst().bindings())
                .as("what may be null stays null")
                .isNull();

        byte[] policy = batch("policy", Map.of("policy", Map.of()));
        var set = (Command.SetPolicy) LogCodec.decodeBatch(bytes(policy)).getFirst();
        assertThat(set.policy()).isEqualTo(Policy.DEFAULT);

        byte[] worker = batch("worker+", Map.of("cluster", "c"));
        var register = (InstanceCommand.RegisterWorker)
                LogCodec.decodeBatch(bytes(worker)).getFirst();
        assertThat(register.attributes()).isEmpty();
        assertThat(register.tags()).isEmpty();
    }

    /** Rows of a time without image digests and GPUs. */
    @Test
    void rowsOfEarlierReleasesHaveNothingOfWhatCameLater() {
        var deployment = row(Map.of("number", 7), Deployment.class);
        assertThat(deployment.imageDigests()).isEmpty();
        var registration = row(Map.of("atMillis", 1), WorkerRegistration.class);
        assertThat(registration.gpus()).isEmpty();
        var load = row(Map.of("usedPorts", List.of("80/tcp")), WorkerLoad.class);
        assertThat(load.usedGpus()).isEmpty();
        var origin = row(Map.of("cluster", "c"), TaskOrigin.class);
        assertThat(origin.gpus()).isEmpty();
        var footprint = row(Map.of("ports", List.of()), Footprint.class);
        assertThat(footprint.gpus()).isZero();
    }

    private static <T> T row(Map<String, ?> members, Class<T> type) {
        return Records.CBOR.readValue(Records.CBOR.writeValueAsBytes(members), type);
    }

    /** As a text that was cut in the middle of a character, or an attacker's. */
    @Test
    void halfACharacterDoesNotKeepACommandOut() {
        var stop = new TaskCommand.StopTask(new TaskId(1, 2), "UserInitiated", "a\ud83d");
        byte[] batch = LogCodec.batch(List.of(LogCodec.encode(stop)));
        var read = (TaskCommand.StopTask) LogCodec.decodeBatch(bytes(batch)).getFirst();
        assertThat(read.reason()).isEqualTo("a\ufffd");
    }

    @Test
    void unknownKindsAndFormatsAreRefused() {
        assertThatThrownBy(() -> LogCodec.decodeBatch(bytes(batch("warp", Map.of()))))
                .isInstanceOf(UndecodableException.class)
                .hasMessageContaining("warp");
        assertThatThrownBy(() -> LogCodec.decodeEntry(ByteBuffer.wrap(new byte[] {9, 0})))
                .isInstanceOf(UndecodableException.class)
                .hasMessageContaining("format 9");
        assertThatThrownBy(() -> LogCodec.decodeEntry(ByteBuffer.wrap(new byte[] {1, 0})))
                .isInstanceOf(UndecodableException.class);
        assertThatThrownBy(() -> LogCodec.decodeBatch(ByteBuffer.wrap(new byte[] {1, 'a', 'b'})))
                .isInstanceOf(UndecodableException.class);
        assertThatThrownBy(() -> LogCodec.decodeBatch(ByteBuffer.wrap(new byte[0])))
                .isInstanceOf(UndecodableException.class);
    }

    /** Or means something else: it never keeps a node busy for ever, nor fails in other ways. */
    @Test
    @Timeout(60)
    void whatIsDamagedIsRefused() {
        var random = new SplittableRandom(7);
        int refusals = 0;
        for (Command specimen : Specimens.ofAll(Schema.installed().commands())) {
            byte[] whole = LogCodec.batch(List.of(LogCodec.encode(specimen)));
            for (int i = 0; i < 300; i++) {
                byte[] damaged = Arrays.copyOf(whole, random.nextInt(2, whole.length + 1));
                damaged[random.nextInt(1, damaged.length)] = (byte) random.nextInt();
                try {
                    LogCodec.decodeBatch(bytes(damaged));
                } catch (UndecodableException | WireException | AssertionError refused) {
                    refusals++;
                }
            }
        }
        assertThat(refusals).isPositive();
    }

    @Test
    void batchesOfManyCommandsKeepTheirOrder() {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            commands.add(RandomCommands.createCluster("c" + i));
        }
        byte[] batch = LogCodec.batch(commands.stream().map(LogCodec::encode).toList());
        assertThat(LogCodec.decodeBatch(bytes(batch))).isEqualTo(commands);
    }

    private static ByteBuffer bytes(byte[] bytes) {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    private static byte[] batch(String kind, Map<String, ?> members) {
        var bytes = new ByteArrayOutputStream();
        bytes.write(LogCodec.FORMAT);
        try (var out = Records.CBOR.createGenerator(bytes)) {
            out.writeString(kind);
            out.writePOJO(members);
        }
        return bytes.toByteArray();
    }
}
