package io.gantry.control.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Nodes that see the same history, or parts of it. */
class RecorderTest {
    private static final Clock CLOCK = Clock.system();
    private static final AccountRegion HOME = new AccountRegion("us-east-1", "123456789012");
    private static final Pattern EVENT = Pattern.compile("(?m)^id: (.*)\ndata: ");

    @TempDir
    private Path directory;

    /** The state before each command, and after the last one. */
    private final List<ClusterState> history = new ArrayList<>();

    @BeforeEach
    void live() {
        live(null);
    }

    private void live(@Nullable AccountRegion namespace) {
        history.clear();
        var fixture = new CoreFixture(3, namespace);
        TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
        history.add(fixture.globalState());
        for (int i = 0; i < 10; i++) {
            var machine = fixture.worker(1024, 1024, Map.of());
            history.add(fixture.globalState());
            fixture.apply(fixture.run(web, machine, null));
            history.add(fixture.globalState());
        }
    }

    private EventStore store(String node) throws IOException {
        return EventStore.open(directory.resolve(node), new EventStore.Limits(Duration.ofDays(1), 1 << 30), CLOCK);
    }

    /** A node that applies the commands between two points of the history and is closed. */
    private void run(EventStore store, int from, int to, Neighbours neighbours) throws InterruptedException {
        var backlog = new Backlog();
        try (var recorder = new Recorder(backlog, store, CLOCK)) {
            for (int i = from; i < to; i++) {
                backlog.applied(
                        history.get(i).state(), List.of(history.get(i + 1).state()));
            }
            recorder.start(neighbours);
            store.await(history.get(to).sequence() - 1, Duration.ofSeconds(10));
        }
    }

    private static String told(EventStore store, String... parameters) throws IOException {
        return told(store, HOME, parameters);
    }

    private static String told(EventStore store, AccountRegion reader, String... parameters) throws IOException {
        var realm = new InstallationIdentity(
                reader.region(), reader.account(), new InstallationIdentity.AccessKey("A", "S"));
        ObjectNode request = JsonMapper.shared().createObjectNode().put("follow", "false");
        for (int i = 0; i < parameters.length; i += 2) {
            request.put(parameters[i], parameters[i + 1]);
        }
        var out = new ByteArrayOutputStream();
        new EventStream(store, _ -> realm, Set::of, CLOCK).open(request).writeTo(out);
        return out.toString(StandardCharsets.UTF_8);
    }

    /** Of events; a heartbeat has an id too. */
    private static List<String> ids(String stream) {
        return EVENT.matcher(stream).results().map(found -> found.group(1)).toList();
    }

    private int end() {
        return history.size() - 1;
    }

    /** The whole history, as a node has it that was there all the time. */
    private EventStore complete() throws Exception {
        EventStore store = store("complete");
        run(store, 0, end(), Neighbours.NONE);
        return store;
    }

    @Test
    void whatIsAppliedAgainIsToldOnce() throws Exception {
        EventStore store = store("restarted");
        run(store, 0, 12, Neighbours.NONE);
        run(store, 3, end(), Neighbours.NONE);
        String everything = told(complete(), "since", "1d");
        assertThat(ids(everything)).hasSize(30).doesNotHaveDuplicates();
        assertThat(ids(told(store, "since", "1d"))).isEqualTo(ids(everything));
    }

    @Test
    void whatANodeHasNotSeenItAsksOfOthers() throws Exception {
        EventStore whole = complete();
        Neighbours others = _ -> List.of(
                (_, _) -> {
                    throw new IOException("is down");
                },
                (after, until) -> {
                    var out = new ByteArrayOutputStream();
                    new EventCopies(whole)
                            .open(JsonMapper.shared()
                                    .createObjectNode()
                                    .put("after", after)
                                    .put("until", until))
                            .writeTo(out);
                    return new ByteArrayInputStream(out.toByteArray());
                });
        EventStore store = store("away");
        run(store, 0, 4, Neighbours.NONE);
        run(store, 13, end(), others);
        assertThat(told(store, "since", "1d")).isEqualTo(told(whole, "since", "1d"));
    }

    @Test
    void whatNobodyKnowsIsSaidToBeMissing() throws Exception {
        EventStore store = store("alone");
        run(store, 0, 4, Neighbours.NONE);
        run(store, 13, end(), Neighbours.NONE);
        String after = ids(told(store, "since", "1d")).getFirst();
        assertThat(told(store, "after", after)).containsOnlyOnce("event: missing");
        assertThat(told(complete(), "after", after)).doesNotContain("missing");
    }

    @Test
    void aStreamGoesOnAfterAnyEventAndHasOnlyWhatIsWanted() throws Exception {
        EventStore store = complete();
        List<String> all = ids(told(store, "since", "1d"));
        for (int i = 0; i < all.size(); i++) {
            String after = all.get(i);
            assertThat(ids(told(store, "after", after))).isEqualTo(all.subList(i + 1, all.size()));
        }
        String tasks = told(store, "since", "1d", "detail-type", "ECS Task State Change");
        assertThat(ids(tasks)).hasSize(10);
        assertThat(tasks).contains("\"lastStatus\":\"PENDING\"", "\"createdAt\":\"20");
        String task = tasks.replaceFirst("(?s).*?/demo/([0-9a-f]{32}).*", "$1");
        assertThat(ids(told(store, "since", "1d", "task", task))).hasSize(1);
        assertThat(ids(told(store, "since", "1d", "group", "family:web"))).hasSize(10);
        assertThat(ids(told(store, "since", "1d", "cluster", "other"))).isEmpty();
        assertThat(ids(told(store, "since", "1d", "last-status", "stopped"))).isEmpty();
    }

    @Test
    void readersSeeWhatHappensInTheirRegionOnly() throws Exception {
        var elsewhere = new AccountRegion("eu-west-1", HOME.account());
        live(elsewhere);
        EventStore store = complete();
        assertThat(ids(told(store, "since", "1d"))).isEmpty();
        String events = told(store, elsewhere, "since", "1d");
        assertThat(ids(events)).hasSize(30).doesNotHaveDuplicates();
        assertThat(events).contains("\"region\":\"eu-west-1\"").doesNotContain("us-east-1");
    }

    @Test
    void anAccountLeavesEventStreamsForOthers() throws IOException {
        // With so many accounts, each has one stream reserved and may take half of the 500.
        Set<String> accounts = IntStream.range(0, 500).mapToObj(String::valueOf).collect(Collectors.toSet());
        var account = new AtomicReference<>("1");
        var key = new InstallationIdentity.AccessKey("A", "S");
        ObjectNode request = JsonMapper.shared().createObjectNode().put("follow", "false");
        try (EventStore store = store("n1")) {
            var streams = new EventStream(
                    store, _ -> new InstallationIdentity(HOME.region(), account.get(), key), () -> accounts, CLOCK);
            var nesting = new ByteArrayOutputStream() {
                int open;

                @Override
                public void write(byte[] heartbeat) throws IOException {
                    if (++open < 250) {
                        streams.open(request).writeTo(this);
                        return;
                    }
                    assertThatThrownBy(() -> streams.open(request))
                            .hasMessageContaining("share of the node's event streams");
                    account.set("2");
                    assertThat(streams.open(request)).isNotNull();
                }
            };
            streams.open(request).writeTo(nesting);
            assertThat(nesting.open).isEqualTo(250);
            account.set("1");
            assertThat(streams.open(request)).as("the streams are released").isNotNull();
        }
    }
}
