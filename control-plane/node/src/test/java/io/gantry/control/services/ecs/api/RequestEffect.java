package io.gantry.control.services.ecs.api;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.agent.AgentPayloads;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The effect of a request a minute later, with random ids masked.
 *
 * @param error the response if the request was rejected, otherwise empty
 * @param done the tasks with their placement and payloads, and the ECS Exec commands; for a read, its response
 * @param shown the responses, and all stored rows that can be described
 */
record RequestEffect(String error, String done, String shown) {
    private static final Pattern RANDOM_ID = Pattern.compile("[0-9a-f]{32}|[0-9]{19}");

    static RequestEffect of(RecordedCall recording, ObjectNode request) {
        ApiFixture fixture = recording.fixture();
        HttpReply reply = RequestCorpus.send(fixture, new Call(recording.operation(), request));
        String answer = RequestCorpus.text(reply);
        if (reply.status() != 200) {
            return new RequestEffect(answer, "", "");
        }
        if (isRead(recording.operation())) {
            return new RequestEffect("", answer, "");
        }
        Set<String> machines = recording
                .before()
                .workers()
                .values()
                .map(worker -> worker.id().toString())
                .collect(Collectors.toSet());
        for (Call call : recording.then()) {
            answer += RequestCorpus.text(RequestCorpus.send(fixture, call));
            ClusterDriver.runRounds(fixture, 1);
        }
        ClusterDriver.runRounds(fixture, 3);
        ClusterState state = fixture.log.ecs();
        return new RequestEffect(
                "",
                maskRandomIds(done(state) + fixture.commands, machines),
                maskRandomIds(answer + kept(state), machines));
    }

    private static boolean isRead(String operation) {
        return Stream.of("Describe", "List", "Get", "Discover").anyMatch(operation::startsWith);
    }

    private static String done(ClusterState state) {
        return state.tasks()
                .values()
                .map(task -> "%s %s %s %s"
                        .formatted(task.worker(), task.wanted(), task.executeCommand(), AgentPayloads.of(state, task)))
                .collect(Collectors.joining("\n"));
    }

    private static String kept(ClusterState state) {
        return Stream.of(
                        state.clusters().values(),
                        state.taskDefinitions().values(),
                        state.services().values(),
                        state.workers().values(),
                        state.tasks().values(),
                        state.releases().deployments().values(),
                        state.releases().revisions().values(),
                        state.capacityProviders().values(),
                        state.accountSettings().values(),
                        state.managed().definitions().values(),
                        state.managed().daemons().values(),
                        state.managed().revisions().values(),
                        state.managed().deployments().values())
                .flatMap(rows -> rows)
                .map(Object::toString)
                .collect(Collectors.joining("\n"));
    }

    private static String maskRandomIds(String text, Set<String> machines) {
        return RANDOM_ID.matcher(text).replaceAll(found -> machines.contains(found.group()) ? found.group() : "?");
    }

    /** Whether the error names one of these members, other than in a generic validation error. */
    boolean refuses(List<String> names) {
        String text = error.replace(" ", "").toLowerCase(Locale.ROOT);
        return names.stream().anyMatch(name -> text.contains(name.toLowerCase(Locale.ROOT)))
                && !text.contains("validationerror");
    }
}
