package io.gantry.launcher.lab.fault;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The only action of a FIS template.
 *
 * @param targets by the key that the action gives each, as FIS's JSON
 */
public record FisAction(String id, Map<String, String> parameters, Map<String, Map<String, Object>> targets) {
    public static Map<String, Object> byArn(String type, List<String> arns) {
        return Map.of("resourceType", type, "resourceArns", arns, "selectionMode", "ALL");
    }

    public static Map<String, Object> byParameter(String type, String name, String value) {
        return Map.of("resourceType", type, "parameters", Map.of(name, value), "selectionMode", "ALL");
    }

    public FisAction lasting(Duration duration) {
        var all = new HashMap<>(parameters);
        all.put("duration", duration.toString());
        return new FisAction(id, all, targets);
    }

    /** The role need not exist: the experiment then has the caller's rights. */
    Map<String, Object> template(String account, String clientToken) {
        Map<String, String> names =
                targets.keySet().stream().collect(Collectors.toMap(Function.identity(), Function.identity()));
        return Map.of(
                "clientToken",
                clientToken,
                "description",
                "A fault of gantry chaos run",
                "roleArn",
                "arn:aws:iam::%s:role/gantry-chaos".formatted(account),
                "stopConditions",
                List.of(Map.of("source", "none")),
                "targets",
                targets,
                "actions",
                Map.of(
                        id.substring(id.lastIndexOf(':') + 1),
                        Map.of("actionId", id, "parameters", parameters, "targets", names)));
    }
}
