package io.gantry.launcher.export;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.scheduler.SchedulerClient;

/**
 * An exported cluster.
 *
 * @param text the template or configuration
 * @param required what must exist before it is deployed
 * @param omitted what was left out
 */
public record Export(String text, List<String> required, List<String> omitted) {
    private static final Pattern GENERATED_ID =
            Pattern.compile("\\b[a-z]{2,8}-[0-9a-f]{8,17}\\b|arn:[\\w-]{1,20}:elasticloadbalancing:[\\w:/-]+");

    /** The formats of an export. */
    public enum Format {
        CLOUDFORMATION,
        TERRAFORM
    }

    /** Reads a cluster, by name or ARN, and writes it in a format. */
    public static Export of(Clients clients, String cluster, Format format) {
        var graph = new Graph();
        omitSchedules(clients, new EcsReader(clients, graph).read(cluster), graph);
        DataStores.omit(clients, graph);
        return of(graph, clients.region(), format);
    }

    static Export of(Graph graph, String region, Format format) {
        var omitted = new LinkedHashSet<>(graph.omissions());
        omitted.addAll(idsInText(graph.resources()));
        boolean terraform = format == Format.TERRAFORM;
        String text = terraform
                ? TerraformWriter.write(graph, region, omitted::add)
                : CloudFormationWriter.write(graph, omitted::add);
        return new Export(
                text,
                graph.inputs().stream().map(input -> describe(terraform, input)).toList(),
                List.copyOf(omitted));
    }

    private static String describe(boolean terraform, Expression.Input input) {
        return "%s %s (%s)"
                .formatted(
                        input.type(),
                        input.id(),
                        terraform ? "variable " + Hcl.snakeCase(input.name()) : "parameter " + input.name());
    }

    /** Names the ids in users' text, such as an environment variable, that a deployment changes. */
    private static List<String> idsInText(List<Resource> resources) {
        Set<String> ids = resources.stream().map(Resource::id).collect(Collectors.toSet());
        return resources.stream()
                .flatMap(resource -> GENERATED_ID
                        .matcher(resource.properties().toString())
                        .results()
                        .map(MatchResult::group)
                        .filter(id -> ids.contains(id) && !id.equals(resource.id()))
                        .map(id -> "a reference for %s in the text of %s; a new resource gets another id"
                                .formatted(id, resource.id())))
                .toList();
    }

    /** Names what runs tasks in the cluster. */
    private static void omitSchedules(Clients clients, String cluster, Graph graph) {
        try (EventBridgeClient events = clients.of(EventBridgeClient.builder());
                SchedulerClient scheduler = clients.of(SchedulerClient.builder())) {
            events.listRuleNamesByTarget(r -> r.targetArn(cluster))
                    .ruleNames()
                    .forEach(rule -> graph.omit("EventBridge rule " + rule));
            scheduler.listSchedulesPaginator(_ -> {}).schedules().stream()
                    .filter(schedule -> cluster.equals(schedule.target().arn()))
                    .forEach(schedule -> graph.omit("schedule " + schedule.name()));
        } catch (AwsServiceException denied) {
            graph.omit("any rules and schedules that run tasks; listing them failed: "
                    + denied.awsErrorDetails().errorMessage());
        }
    }
}
