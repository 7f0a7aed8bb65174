package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Installation.ContainerEngineKind;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Leftovers;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.NodeStatus;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.StatusPages;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.sample.Sample;
import io.gantry.system.GantryScript;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ecs.EcsClient;

/** The packaged program as its users run it, from nothing to nothing. */
@Isolated("Its own installation needs both cores.")
final class LauncherIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern REPLY = Pattern.compile("(?m)^(http://127\\S+)  (Hello from .*)$");

    @TempDir
    private Path directory;

    private Path home = Path.of("");
    private int port;

    @BeforeEach
    void choosePlace() {
        home = directory.resolve("an installation");
        port = TestPorts.reserve(50);
    }

    @AfterEach
    void leaveNothing() throws Exception {
        gantry("down", "--wipe");
    }

    @Test
    @Tag("default")
    void anInstallationSurvivesWhatItMayMeet() throws Exception {
        Result first = gantry("quickstart", "--port", String.valueOf(port));
        assertThat(first.code()).as(first.output()).isZero();
        Map<String, String> replies = replies(first.output());
        assertThat(replies).as(first.output()).hasSize(1);
        List<String> end = first.output().strip().lines().toList().reversed();
        assertThat(end.get(3)).isEqualTo("Try next:");
        assertThat(end.get(5)).startsWith("http://127.0.0.1:" + port + "/console/#link=");
        assertThat(end.get(8)).matches(REPLY);
        Set<String> tasks = answersOfBothTasks(replies);
        assertThat(replies(gantry("quickstart").output()).keySet()).isEqualTo(replies.keySet());
        assertThat(first.output()).contains("leader", "export AWS_SECRET_ACCESS_KEY=", "aws ecs update-service");

        Installation installation = Installation.open(new Layout(home));
        theOperatorSeesIntoTasks(installation);
        LocalProcess leader = leader(installation);
        assertThat(gantry("kill", leader.name()).code()).isZero();
        assertThat(tasks(installation, leader)).hasSize(2);

        killAll(installation);
        Result again = gantry("up");
        assertThat(again.code()).as(again.output()).isZero();
        assertThat(tasks(installation, null)).hasSize(2);
        // Replies name the container or the process: they are the same ones.
        assertThat(answersOfBothTasks(replies)).isEqualTo(tasks);

        assertThat(gantry("up").output()).contains("all processes run already");
        List<String> agents = agents(installation);
        assertThat(guards()).as("the sample is not fenced").isEmpty();
        fenceTheSample(installation);
        Await.atMost(LIMIT).until("a guard", () -> !guards().isEmpty());
        Result down = gantry("down");
        assertThat(guards()).isEmpty();
        assertThat(down.code()).as(down.output()).isZero();
        assertNothingIsLeft(installation, replies, agents);
    }

    private void theOperatorSeesIntoTasks(Installation installation) throws Exception {
        String arn = tasks(installation, null).getFirst();
        String id = arn.substring(arn.lastIndexOf('/') + 1);
        Result tasks = gantry("tasks", "--service", Sample.SERVICE);
        assertThat(tasks.code()).as(tasks.output()).isZero();
        assertThat(tasks.output()).contains(id, "service:" + Sample.SERVICE, "RUNNING");
        assertThat(gantry("tasks", "--json").output()).contains("\"taskArn\":\"" + arn);
        assertThat(gantry("task", id).output()).contains("created, for service:" + Sample.SERVICE, "started", arn);
        assertThat(gantry("workers").output()).contains("w1", "w2", "ACTIVE", "yes");
        Result logs = gantry("logs", id, "-n", "5");
        assertThat(logs.code()).as(logs.output()).isZero();

        // Each node can carry a stream, whichever of them the worker is connected to.
        for (LocalProcess node : installation.controlPlane()) {
            List<String> command = new ArrayList<>(List.of(
                    "exec",
                    "--endpoint",
                    node.url().toString(),
                    "--credentials",
                    installation.layout().credentials(node).toString(),
                    "-n",
                    id,
                    "--"));
            if (installation.engine() == ContainerEngineKind.DOCKER) {
                command.add("/bin/busybox");
            }
            command.addAll(List.of("sh", "-c", "echo \"seen by $0\"; exit 7", node.name()));
            Result executed = gantry(command.toArray(String[]::new));
            assertThat(executed.output()).contains("seen by " + node.name());
            assertThat(executed.code()).isEqualTo(7);
        }
        Result missing = gantry("exec", "ffffffff", "--", "true");
        assertThat(missing.code()).isEqualTo(1);
        assertThat(missing.output()).contains("There is no task 'ffffffff'");
        assertThat(gantry("exec", id).code()).isEqualTo(2);
    }

    @Test
    @Tag("default")
    void aTakenPortIsNamed() throws Exception {
        try (var taken = new ServerSocket(port + 11, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Result refused = gantry("up", "--port", String.valueOf(port));
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.output())
                    .contains("Port %d, which n2 needs, is taken".formatted(taken.getLocalPort()))
                    .doesNotContain("\tat ");
        }
    }

    @Test
    @Tag("default")
    void aHomeThatCannotBeIsNamed() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "in the way");
        Result refused = gantry("up", "--home", file.resolve("below").toString());
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.output()).contains("Cannot write to " + file).doesNotContain("\tat ");
    }

    @Test
    @Tag("tools")
    void everyCommandHasHelp() throws Exception {
        for (String command : GantryCommand.commandLine().getSubcommands().keySet()) {
            Result help = gantry(command, "--help");
            assertThat(help.code()).as(command).isZero();
            assertThat(help.output()).contains("Usage: gantry " + command);
        }
        assertThat(gantry("nonsense").code()).isEqualTo(2);
    }

    private List<Long> guards() {
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(this::isGuard)
                .toList();
    }

    private boolean isGuard(long pid) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains("gantry-guard\0" + home);
        } catch (IOException gone) {
            return false;
        }
    }

    private Result gantry(String... arguments) throws Exception {
        return GantryScript.packed(directory, home).run(arguments);
    }

    private static Map<String, String> replies(String output) {
        Map<String, String> replies = new TreeMap<>();
        Matcher matcher = REPLY.matcher(output);
        while (matcher.find()) {
            replies.put(matcher.group(1), matcher.group(2));
        }
        return replies;
    }

    private static Set<String> answersOfBothTasks(Map<String, String> replies) {
        Set<String> seen = new TreeSet<>();
        Await.atMost(LIMIT).until("both tasks answer", () -> {
            answers(replies).values().stream()
                    .filter(each -> each.startsWith("Hello"))
                    .forEach(seen::add);
            return seen.size() >= 2;
        });
        assertThat(seen).hasSize(2);
        return seen;
    }

    private static Map<String, String> answers(Map<String, String> expected) {
        Map<String, String> answers = new TreeMap<>();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var pages = new StatusPages(http);
            for (String address : expected.keySet()) {
                String answer = pages.text(URI.create(address + "/"));
                answers.put(address, answer == null ? "nothing" : answer.strip());
            }
        }
        return answers;
    }

    private static LocalProcess leader(Installation installation) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            var pages = new StatusPages(http);
            return Await.atMost(LIMIT).value("a leader", () -> {
                NodeStatus status = pages.status(installation.controlPlane().getFirst());
                return status == null || status.leader() == null ? null : installation.member(status.leader());
            });
        }
    }

    /** Asks a node that lives, as soon as it can answer, with the SDK's own client. */
    private static List<String> tasks(Installation installation, @Nullable LocalProcess dead) {
        LocalProcess node = installation.controlPlane().stream()
                .filter(member -> !member.equals(dead))
                .findFirst()
                .orElseThrow();
        try (EcsClient ecs = ecs(installation, node)) {
            return ecs.listTasks().taskArns();
        }
    }

    private static void fenceTheSample(Installation installation) {
        try (EcsClient ecs = ecs(installation, installation.controlPlane().getFirst())) {
            String arn = ecs.describeServices(r -> r.services(Sample.SERVICE))
                    .services()
                    .getFirst()
                    .serviceArn();
            var tag = software.amazon.awssdk.services.ecs.model.Tag.builder()
                    .key("gantry:fencing")
                    .value("on")
                    .build();
            ecs.tagResource(r -> r.resourceArn(arn).tags(tag));
        }
    }

    private static EcsClient ecs(Installation installation, LocalProcess node) {
        Credentials key =
                Objects.requireNonNull(Credentials.read(installation.layout().credentials(node)));
        return EcsClient.builder()
                .endpointOverride(node.url())
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(key.accessKey(), key.secret())))
                .httpClient(UrlConnectionHttpClient.create())
                .build();
    }

    /** By the pid files of this installation, and nothing else. */
    private static void killAll(Installation installation) {
        var supervisor = new Supervisor(installation.layout(), new Distribution(Path.of("")));
        for (LocalProcess member : supervisor.running(installation.members())) {
            ProcessId process = supervisor.find(member);
            if (process != null) {
                process.kill();
            }
        }
        Await.atMost(LIMIT)
                .until(
                        "all are dead",
                        () -> supervisor.running(installation.members()).isEmpty());
    }

    private static List<String> agents(Installation installation) {
        var leftovers = new Leftovers(installation);
        return installation.engine() == ContainerEngineKind.DOCKER ? leftovers.agents() : List.of();
    }

    private static void assertNothingIsLeft(
            Installation installation, Map<String, String> replies, List<String> agents) {
        var supervisor = new Supervisor(installation.layout(), new Distribution(Path.of("")));
        assertThat(supervisor.running(installation.members())).isEmpty();
        Supervisor.checkPorts(installation.members());
        assertThat(answers(replies).values()).containsOnly("nothing");
        assertThat(new Leftovers(installation).stop()).isZero();
        if (installation.engine() == ContainerEngineKind.DOCKER) {
            assertThat(agents).isNotEmpty();
            try (ContainerEngine engine = ContainerEngine.open()) {
                assertThat(engine).isNotNull();
                agents.forEach(agent -> assertThat(engine.ofAgent(agent)).isEmpty());
            }
        }
    }
}
