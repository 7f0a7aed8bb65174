package io.gantry.control.services.ecs.api;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.agent.Told;
import io.gantry.control.services.ecs.api.Story.Call;
import io.gantry.control.services.ecs.api.Story.Chapter;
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
record Effect(String error, String done, String shown) {
    private static final Pattern CHANCE = Pattern.compile("[0-9a-f]{32}|[0-9]{19}");

    static Effect of(Chapter chapter, ObjectNode request) {
        Office office = chapter.office();
        HttpReply reply = Story.send(office, new Call(chapter.operation(), request));
        String answer = Story.text(reply);
        if (reply.status() != 200) {
            return new Effect(answer, "", "");
        }
        if (isRead(chapter.operation())) {
            return new Effect("", answer, "");
        }
        Set<String> machines = chapter.before()
                .workers()
                .values()
                .map(worker -> worker.id().toString())
                .collect(Collectors.toSet());
        for (Call call : chapter.then()) {
            answer += Story.text(Story.send(office, call));
            Life.of(office, 1);
        }
        Life.of(office, 3);
        ClusterState state = office.log.ecs();
        return new Effect(
                "",
                withoutChance(done(state) + office.commands, machines),
                withoutChance(answer + kept(state), machines));
    }

    private static boolean isRead(String operation) {
        return Stream.of("Describe", "List", "Get", "Discover").anyMatch(operation::startsWith);
    }

    private static String done(ClusterState state) {
        return state.tasks()
                .values()
                .map(task -> "%s %s %s %s"
                        .formatted(task.worker(), task.wanted(), task.executeCommand(), Told.of(state, task)))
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

    private static String withoutChance(String text, Set<String> machines) {
        return CHANCE.matcher(text).replaceAll(found -> machines.contains(found.group()) ? found.group() : "?");
    }

    /** Whether the error names one of these members, other than in a generic validation error. */
    boolean refuses(List<String> names) {
        String text = error.replace(" ", "").toLowerCase(Locale.ROOT);
        return names.stream().anyMatch(name -> text.contains(name.toLowerCase(Locale.ROOT)))
                && !text.contains("validationerror");
    }
}
