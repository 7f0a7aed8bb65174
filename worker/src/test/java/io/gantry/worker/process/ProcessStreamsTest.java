package io.gantry.worker.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.check.Check;
import io.gantry.common.time.Await;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.ContainerStreams.ExecRequest;
import io.gantry.worker.runtime.ContainerStreams.LogsRequest;
import io.gantry.worker.runtime.FakeStreamPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
final class ProcessStreamsTest {
    private static final String ID = "ecs-web-1-web-1";

    @TempDir
    private Path directory;

    private @Nullable Process supervisor;

    private ContainerStreams streams() {
        return new ProcessStreams(directory);
    }

    private ProcessDirectory place() {
        return new ProcessDirectory(directory.resolve(ID));
    }

    private void run(String script) throws Exception {
        run(script, Map.of());
    }

    private void run(String script, Map<String, String> values) throws Exception {
        var spec = new ProcessSpec(
                new ContainerKey("arn:x/t", "web"),
                ID,
                List.of("sh", "-c", script),
                Map.of("PATH", "/usr/bin:/bin", "GREETING", "hello"),
                null,
                "TERM",
                List.of(),
                List.of());
        place().create(spec);
        var references = values.keySet().stream()
                .map(name -> new AcsContainer.Secret(name, name, null, null, null, "ssm", null))
                .toList();
        var secrets = new ProcessSecrets(ContainerNeeds.NONE);
        secrets.remember(
                place(),
                AcsTask.run("arn:x/t", "web", "1").build(),
                AcsContainer.of("web", "host").secrets(references).build(),
                values);
        supervisor = place().launch(secrets.inject(place(), spec));
        awaitTrue(() -> place().began() != null);
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        Await.seconds(30).everyMillis(2).until("the condition", condition);
    }

    @AfterEach
    void endEverything() throws Exception {
        ProcStat began = place().began();
        ProcessSpec spec = place().spec();
        if (began != null && spec != null) {
            new WatchedProcess(place(), spec, began).signal("KILL");
            Check.present(supervisor, "supervisor").waitFor();
        }
    }

    private CompletableFuture<Integer> begin(FakeStreamPeer other, String... command) {
        return begin(other, new ExecRequest(List.of(command), false, 0, 0));
    }

    private CompletableFuture<Integer> begin(FakeStreamPeer other, ExecRequest ask) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return streams().exec(ID, ask, other);
                            } catch (IOException refused) {
                                throw new CompletionException(refused);
                            } catch (InterruptedException interrupted) {
                                Thread.currentThread().interrupt();
                                throw new CompletionException(interrupted);
                            }
                        },
                        Thread::startVirtualThread)
                .orTimeout(20, TimeUnit.SECONDS);
    }

    @Test
    void aCommandSeesTheSecretsOfTheProcess() throws Exception {
        run("touch ready; sleep 100; true", Map.of("TOKEN", "a=b"));
        awaitTrue(() -> Files.exists(place().path().resolve("work/ready")));
        var other = new FakeStreamPeer();
        assertThat(begin(other, "sh", "-c", "echo $TOKEN").join()).isZero();
        assertThat(other.stdout()).isEqualTo("a=b\n");
    }

    private String logs(@Nullable Integer tail) throws Exception {
        var other = new FakeStreamPeer();
        streams().logs(ID, new LogsRequest(false, tail, null, false), other);
        return other.stdout() + other.stderr();
    }

    @Test
    void theLatestLinesAreFoundAlsoInTheOlderHalf() throws Exception {
        run("true");
        awaitTrue(() -> place().exit() != null);
        Files.writeString(place().path().resolve("out.1"), "1\n2\n3\n");
        Files.writeString(place().path().resolve("out"), "4\n5\n");
        assertThat(logs(null)).isEqualTo("1\n2\n3\n4\n5\n");
        assertThat(logs(1)).isEqualTo("5\n");
        assertThat(logs(2)).isEqualTo("4\n5\n");
        assertThat(logs(3)).isEqualTo("3\n4\n5\n");
        assertThat(logs(9)).isEqualTo("1\n2\n3\n4\n5\n");
        assertThat(logs(0)).isEmpty();
        Files.writeString(place().path().resolve("out"), "4\nunfinished");
        assertThat(logs(1)).isEqualTo("unfinished");
        Files.writeString(place().path().resolve("out"), "x".repeat(100_000) + "\nlast\n");
        assertThat(logs(1)).isEqualTo("last\n");
        assertThat(logs(2)).hasSize(100_006);
        assertThat(logs(3)).startsWith("3\nxx");
    }

    @Test
    void followedLogsEndWithTheProcess() throws Exception {
        run("echo begin; echo oops >&2; sleep 1; echo end");
        var other = new FakeStreamPeer();
        streams().logs(ID, new LogsRequest(true, null, null, false), other);
        assertThat(other.stdout()).isEqualTo("begin\nend\n");
        assertThat(other.stderr()).isEqualTo("oops\n");
    }

    @Test
    void whatTheFilesDoNotHaveIsRefused() throws Exception {
        run("true");
        assertThatThrownBy(() -> streams().logs(ID, new LogsRequest(false, 1, null, true), new FakeStreamPeer()))
                .hasMessageContaining("no timestamps");
        var terminal = new ExecRequest(List.of("sh"), true, 0, 0);
        var without = new ProcessStreams(directory, false);
        assertThatThrownBy(() -> without.exec(ID, terminal, new FakeStreamPeer()))
                .hasMessageContaining("to make a terminal");
        assertThatThrownBy(() -> streams().logs("gone", new LogsRequest(false, 1, null, false), new FakeStreamPeer()))
                .hasMessageContaining("removed");
        awaitTrue(() -> place().exit() != null);
        assertThat(begin(new FakeStreamPeer(), "true"))
                .failsWithin(10, TimeUnit.SECONDS)
                .withThrowableThat()
                .withMessageContaining("does not run");
    }

    @Test
    void aCommandRunsBesideTheProcessWithItsEnvironment() throws Exception {
        run("echo here >file; sleep 100");
        awaitTrue(() -> Files.exists(place().path().resolve("work/file")));
        var other = new FakeStreamPeer();
        CompletableFuture<Integer> code = begin(other, "sh", "-c", "cat - file; echo $GREETING; echo err >&2; exit 5");
        other.type("typed\n");
        other.closeInput();
        assertThat(code.join()).isEqualTo(5);
        assertThat(other.stdout()).isEqualTo("typed\nhere\nhello\n");
        assertThat(other.stderr()).isEqualTo("err\n");
        assertThat(begin(new FakeStreamPeer(), "nonesuch").join()).isEqualTo(127);
    }

    @Test
    void aCommandGetsATerminalOfTheCallersSize() throws Exception {
        run("sleep 100");
        assertThat(streams().terminals()).isTrue();
        var other = new FakeStreamPeer();
        String script = "stty size; read line; stty size; echo \"$line's $TERM\"; read line; exit 3";
        CompletableFuture<Integer> code = begin(other, new ExecRequest(List.of("sh", "-c", script), true, 100, 30));
        other.awaitStdout(text -> text.equals("30 100\r\n"));
        other.resize(90, 20);
        other.type("typed\r");
        other.awaitStdout(text -> text.endsWith("typed's xterm-256color\r\n"));
        assertThat(other.stdout()).isEqualTo("30 100\r\ntyped\r\n20 90\r\ntyped's xterm-256color\r\n");
        other.type("\r");
        assertThat(code.join()).isEqualTo(3);
    }

    /** As Amazon's plugin does, which learns of the size after it has asked for a command. */
    @Test
    void aSizeCountsThatIsToldBeforeThereIsATerminal() throws Exception {
        run("sleep 100");
        var other = new FakeStreamPeer();
        String script = "until stty size | grep '20 90'; do sleep 0.1; done";
        CompletableFuture<Integer> code = begin(other, new ExecRequest(List.of("sh", "-c", script), true, 0, 0));
        other.resize(90, 20);
        assertThat(code.get(20, TimeUnit.SECONDS)).isZero();
    }

    @Test
    void aTerminalGoesWithItsCaller() throws Exception {
        run("sleep 100");
        var other = new FakeStreamPeer();
        CompletableFuture<Integer> code =
                begin(other, new ExecRequest(List.of("sh", "-c", "echo $$; sleep 777"), true, 0, 0));
        other.awaitStdout(text -> text.endsWith("\n"));
        long pid = Long.parseLong(other.stdout().strip());
        other.leave();
        assertThat(code.join()).isNotZero();
        awaitTrue(() -> ProcStat.of(pid) == null);
    }

    @Test
    void aCommandEndsWithItsContainer() throws Exception {
        run("sleep 100");
        var other = new FakeStreamPeer();
        CompletableFuture<Integer> code =
                begin(other, new ExecRequest(List.of("sh", "-c", "echo on; sleep 777"), true, 0, 0));
        other.awaitStdout(text -> text.equals("on\r\n"));
        ProcessSpec spec = Check.present(place().spec(), "spec");
        ProcStat began = Check.present(place().began(), "process");
        new WatchedProcess(place(), spec, began).signal("KILL");
        assertThat(code.join()).isNotZero();
    }

    @Test
    void aCommandWhoseCallerLeavesIsEnded() throws Exception {
        run("sleep 100");
        var other = new FakeStreamPeer();
        CompletableFuture<Integer> code = begin(other, "sh", "-c", "echo $$; sleep 777; true");
        other.awaitStdout(text -> text.endsWith("\n"));
        long pid = Long.parseLong(other.stdout().strip());
        other.leave();
        assertThat(code.join()).isNotZero();
        assertThat(ProcStat.of(pid)).isNull();
    }
}
