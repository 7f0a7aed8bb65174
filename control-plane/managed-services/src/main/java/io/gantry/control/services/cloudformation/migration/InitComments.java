package io.gantry.control.services.cloudformation.migration;

import io.gantry.control.services.cloudformation.template.InitMetadata;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the user data that release 0.2.0 stored without the comments of {@link InitMetadata}. Adding them would replace
 * the resource, although its template has not changed.
 */
public final class InitComments {
    private InitComments() {}

    /**
     * The stored properties if the written ones only add the comments, else the written ones.
     *
     * @param committed the properties that the deployed template gives now
     */
    public static ObjectNode keep(@Nullable ObjectNode stored, ObjectNode written, Supplier<ObjectNode> committed) {
        if (stored == null || !stored.findPath("UserData").isString()) {
            return written;
        }
        String before = stored.findPath("UserData").asString();
        ObjectNode without = written.deepCopy();
        ObjectNode owner = without.findParent("UserData");
        if (owner == null
                || !InitMetadata.addsComments(before, owner.path("UserData").asString(""))) {
            return written;
        }
        owner.put("UserData", before);
        return without.equals(stored) && written.equals(committed.get()) ? stored : written;
    }
}
