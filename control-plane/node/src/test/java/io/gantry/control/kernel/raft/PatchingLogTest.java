package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.log.PatchingLog;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.resource.ModelPatch;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PatchResource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.RecordConstructors;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.kms.core.KmsState;
import io.gantry.control.services.kms.core.StoredKey;
import io.gantry.control.services.kms.core.StoredKey.Rotation;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares patched commands, after the log's codec, with the commands that they replace. */
final class PatchingLogTest {
    private static final List<AccountRegion> REGIONS = List.of(
            new AccountRegion(TestNode.REGION, TestNode.ACCOUNT), new AccountRegion("eu-west-1", TestNode.ACCOUNT));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aPatchHasTheEffectAndTheReplyOfItsPut(long seed) {
        var random = new Random(seed);
        var time = new VirtualTime();
        State start = new TestNode().log.state();
        var plain = new LocalLog(time, start);
        var patched = new LocalLog(time, start);
        var states = new ArrayList<>(List.of(start));
        var outcomesOfPatches = new HashSet<String>();
        for (int i = 0; i < 1_000; i++) {
            AccountRegion region = REGIONS.get(random.nextInt(2));
            State read = recent(states, random);
            State proposer = random.nextInt(4) == 0 ? recent(states, random) : read;
            Command command = command(read.in(region), region, random, i);
            Command logged = decoded(proposed(command, proposer));

            Reply expected = plain.submit(command).join().reply();

            assertThat(patched.submit(logged).join().reply()).isEqualTo(expected);
            assertThat(KmsState.KEYS.list(patched.state().in(region), "").toList())
                    .isEqualTo(KmsState.KEYS.list(plain.state().in(region), "").toList());
            states.add(patched.state());
            if (hasPatch(logged)) {
                outcomesOfPatches.add(expected instanceof Reply.Rejected rejected ? rejected.code() : "applied");
            }
        }
        assertThat(outcomesOfPatches).contains("applied", "VersionConflict", "NotFoundException");
    }

    @Test
    void aRowWithShortListsIsPutWhole() {
        var node = new TestNode();
        node.submit(new PutResource(Resource.of("k", key(Collections.nCopies(3, new Rotation(1, true))))));
        var put = new PutResource(KmsState.KEYS.find(node.log.state(), "k"));

        assertThat(proposed(put, node.log.state())).isSameAs(put);
    }

    /** Logged patches stay readable only while no constructor or getter expects elements. */
    @Test
    void theShortenedModelOfEachTypePassesTheCodec() throws ReflectiveOperationException {
        var names = new ArrayList<String>();
        for (Class<?> type : Schema.installed().models().types()) {
            Object model = type.isRecord() ? withLongLists(type) : null;
            if (model != null && ModelPatch.appliesTo(model)) {
                ModelPatch patch = ModelPatch.between(model, model);
                assertThat(patch).as("a patch of %s", type).isNotNull();
                var command = new PatchResource(Resource.of("id", patch.model()), patch.omitted());
                assertThat(LogCodec.encode(decoded(command))).isEqualTo(LogCodec.encode(command));
                names.add(type.getSimpleName());
            }
        }
        assertThat(names).contains("StoredParameter", "StoredSecret", "StoredGroup", "StoredKey", "ManagedPolicy");
    }

    private static Object withLongLists(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        return RecordConstructors.canonical(type)
                .newInstance(Arrays.stream(components)
                        .map(each -> Specimens.of(each.getGenericType(), each.getName()))
                        .map(member ->
                                member instanceof List<?> list ? Collections.nCopies(10, list.getFirst()) : member)
                        .toArray());
    }

    private static State recent(List<State> states, Random random) {
        int lag = random.nextInt(3) == 0 ? random.nextInt(Math.min(8, states.size())) : 0;
        return states.get(states.size() - 1 - lag);
    }

    private static Command command(State read, AccountRegion region, Random random, int number) {
        Command command = write(read, random);
        if (random.nextInt(3) == 0) {
            command = Command.Atomic.of(List.of(command, write(read, random)));
        }
        if (random.nextBoolean()) {
            // Some calls repeat an earlier one.
            var call = new Token("call", Integer.toString(number - random.nextInt(2)));
            command = new Command.Idempotent(call, command);
        }
        return region.equals(REGIONS.getFirst()) && random.nextBoolean()
                ? command
                : new Command.Within(region, command);
    }

    private static Command write(State read, Random random) {
        String id = "key" + random.nextInt(2);
        Resource<StoredKey> row = KmsState.KEYS.find(read, id);
        if (row == null) {
            row = Resource.of(id, key(List.of()));
        } else if (random.nextInt(12) == 0) {
            return KmsState.KEYS.deletion(id);
        }
        var rotations = new ArrayList<>(row.model().rotations());
        for (int edits = random.nextInt(8); edits > 0; edits--) {
            var rotation = new Rotation(random.nextInt(40), true);
            int size = rotations.size();
            switch (size == 0 ? 0 : random.nextInt(6)) {
                case 0, 1, 2 -> rotations.add(random.nextInt(size + 1), rotation);
                case 3 -> rotations.remove(random.nextInt(size));
                case 4 -> rotations.set(random.nextInt(size), rotation);
                default -> Collections.swap(rotations, random.nextInt(size), random.nextInt(size));
            }
        }
        return new PutResource(row.withModel(key(rotations).withEnabled(random.nextBoolean())));
    }

    private static StoredKey key(List<Rotation> rotations) {
        return new StoredKey("a key", "{}", true, 0, null, rotations);
    }

    private static Command proposed(Command command, State state) {
        var proposed = new AtomicReference<Command>();
        var log = new LocalLog(new VirtualTime(), state);
        log.observer = proposed::set;
        new PatchingLog(log, () -> state).submit(command).join();
        return proposed.get();
    }

    private static Command decoded(Command command) {
        byte[] batch = LogCodec.batch(List.of(LogCodec.encode(command)));
        return LogCodec.decodeBatch(ByteBuffer.wrap(batch)).getFirst();
    }

    private static boolean hasPatch(Command command) {
        return command instanceof PatchResource || command.nested().stream().anyMatch(PatchingLogTest::hasPatch);
    }
}
