package io.gantry.control.services.cloudformation.types;

import io.gantry.common.model.Wildcard;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Interprets the {@link Waivers} of CloudFormation: {@code TYPE}, which may end with an asterisk, and
 * {@code TYPE.Property}.
 */
public record TypeWaivers(List<String> names) {
    private static final Pattern TYPE = Pattern.compile("\\w+::\\w+::(\\w+|\\w*\\*)");

    public static TypeWaivers of(State root) {
        return new TypeWaivers(Waivers.names(root));
    }

    public static boolean canWaive(String name) {
        String[] parts = name.split("\\.", 2);
        ResourceHandler handler = ResourceTypes.find(parts[0]);
        if (parts.length == 2) {
            return handler != null && handler.isWaivable(parts[1]);
        }
        // Gantry has this type, but runs no user data that would signal it.
        if (name.equals(StackState.WAIT_CONDITION_TYPE)) {
            return true;
        }
        // A policy or certificate of a service that Gantry lacks would protect nothing here.
        String service = name.substring(0, name.lastIndexOf(':') + 1);
        return handler == null
                && TYPE.matcher(name).matches()
                && !(Waivers.isProtected(name.substring(service.length()))
                        && ResourceTypes.names().stream().anyMatch(served -> served.startsWith(service)));
    }

    /** The waiver that covers a type which Gantry lacks; null if there is none. */
    public @Nullable String ofType(String type) {
        return names.stream()
                .filter(name -> (name.equals(type)
                                || (ResourceTypes.find(type) == null
                                        && Wildcard.STAR.compile(name).test(type)))
                        && canWaive(type))
                .findFirst()
                .orElse(null);
    }

    /** The properties without those that are waived. */
    public ObjectNode accepted(String type, ObjectNode properties) {
        List<String> waived = properties.propertyNames().stream()
                .filter(name -> names.contains(type + '.' + name))
                .toList();
        return waived.isEmpty() ? properties : properties.deepCopy().remove(waived);
    }
}
