package io.gantry.launcher.export;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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
        String arn = new EcsReader(clients, graph).read(cluster);
        DataStores.omit(clients, graph);
        new Omissions(clients, graph).add(arn);
        graph.omit("everything else that the cluster does not refer to, such as other clusters, networks and roles");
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
}
