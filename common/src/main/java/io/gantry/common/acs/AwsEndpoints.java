package io.gantry.common.acs;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Points the AWS SDKs of a task at the installation. The node sends the services as an attachment, and the worker turns
 * it into variables.
 */
public final class AwsEndpoints {
    /** The attribute of workers that accept the attachment. */
    public static final String CAPABILITY = "gantry.capability.aws-endpoints";

    /** The attachment's type. A property names a service, and has a URL unless that is the relay's. */
    public static final String ATTACHMENT = "GantryAwsEndpoints";

    /** Marks a relayed request, which a node passes only to the AWS APIs. */
    public static final String RELAY_HEADER = "x-gantry-relayed";

    /** Starts the path of a custom resource's ResponseURL. It is no bucket's name, and needs no signature. */
    public static final String RESPONSE_PATH = "/_custom-resources/";

    private static final Set<String> OWN_CONFIGURATION = Set.of("AWS_ACCESS_KEY_ID", "AWS_PROFILE", "AWS_ENDPOINT_URL");

    private AwsEndpoints() {}

    /**
     * The variables to add to a container.
     *
     * @param defined the names of the variables that it has from any source
     */
    public static Map<String, String> variables(AcsTask task, String relayUrl, Supplier<Set<String>> defined) {
        var variables = new TreeMap<String, String>();
        task.attachments().stream()
                .filter(each -> ATTACHMENT.equals(each.attachmentType()))
                .flatMap(each -> each.attachmentProperties().stream())
                .forEach(service -> variables.put(
                        "AWS_ENDPOINT_URL_" + service.name().toUpperCase(Locale.ROOT),
                        Objects.requireNonNullElse(service.value(), relayUrl)));
        Set<String> names = variables.isEmpty() ? Set.of() : defined.get();
        variables.keySet().removeAll(names);
        return Collections.disjoint(names, OWN_CONFIGURATION) ? variables : Map.of();
    }
}
