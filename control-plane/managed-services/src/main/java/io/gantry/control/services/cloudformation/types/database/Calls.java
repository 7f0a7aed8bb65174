package io.gantry.control.services.cloudformation.types.database;

import io.gantry.common.wire.Shape;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.JsonNode;

/**
 * Calls the operations on one type of resource, which RDS and ElastiCache name regularly.
 *
 * @param models any class of the service's model package
 * @param noun as in the SDK's classes, such as {@code DbSubnetGroup}
 * @param arnType the service and type in its ARNs, such as {@code rds:subgrp}
 */
record Calls(Class<?> models, String noun, String nameMember, String arnType, String notFound) {
    /** The builder of an operation's request; {@code %s} stands for the noun. */
    SdkPojo builder(String operation) {
        try {
            return Shape.Structure.of(
                            Class.forName(models.getPackageName() + '.' + operation.replace("%s", noun) + "Request"))
                    .newBuilder();
        } catch (ClassNotFoundException missing) {
            throw new AssertionError(missing);
        }
    }

    SdkPojo call(ResourceContext context, String operation, Properties members) {
        return context.call(members.with(nameMember, context.id()).into(builder(operation)), SdkPojo.class);
    }

    /** Returns the physical id. */
    String create(ResourceContext context, String operation, Properties members) {
        context.call(members.into(builder(operation)));
        return members.required(nameMember).toLowerCase(Locale.ROOT);
    }

    SdkPojo describe(ResourceContext context) {
        return describe(context, context.id());
    }

    SdkPojo describe(ResourceContext context, String name) {
        return RequestMembers.structures(
                        context.call(
                                Properties.EMPTY.with(nameMember, name).into(builder("Describe%ss")), SdkPojo.class),
                        noun + 's')
                .getFirst();
    }

    /** Sets attributes, each from the member at a path. */
    static void setAttributes(ResourceContext context, SdkPojo described, Map<String, String> paths) {
        paths.forEach((name, path) ->
                RequestMembers.values(described, path).forEach(value -> context.setAttribute(name, value.toString())));
    }

    /** Whether a status is {@code available} or {@code stopped}; throws for one that does not end by itself. */
    static boolean isAvailable(ResourceContext context, SdkPojo described) {
        String status = RequestMembers.text(described, "DBInstanceStatus", "CacheClusterStatus", "Status");
        if (status.matches("(create-|restore-)?failed|incompatible-parameters|deleting")) {
            throw new ResourceException(
                    ("Its status is " + status + ". " + RequestMembers.text(described, "StatusInfos.Message")).strip());
        }
        return context.until(
                status.matches("available|stopped"),
                () -> ("Its status is " + status + ". " + RequestMembers.text(described, "StatusInfos.Message"))
                        .strip());
    }

    String arn(ResourceContext context) {
        String[] parts = arnType.split(":", 2);
        return context.arn(parts[0], parts[1] + ':' + context.id());
    }

    void updateTags(ResourceContext context) {
        context.updateTags(
                "Tags",
                tags -> tags.with("ResourceName", arn(context)).into(builder("AddTagsToResource")),
                keys -> Properties.EMPTY
                        .with("ResourceName", arn(context))
                        .with("TagKeys", keys)
                        .into(builder("RemoveTagsFromResource")));
    }

    /** A type with its tags, creation and deletion. */
    ResourceHandler.Builder type(String type) {
        return ResourceHandler.of(type)
                .tags("Tags")
                .create(context -> create(context, "Create%s", context.properties()))
                .configure(this::updateTags)
                .delete(context -> call(context, "Delete%s", Properties.EMPTY), notFound);
    }

    /** The same for a resource whose deletion takes time. */
    ResourceHandler.Builder serverType(String type) {
        return type(type).model(() -> builder("Create%s")).deleted(context -> {
            describe(context);
            return false;
        });
    }

    /** Rejects changes that only a creation takes, and which the modification would leave out. */
    static void rejectChanges(ResourceContext context, String... names) {
        for (String name : names) {
            JsonNode value = context.properties().json().path(name);
            if (context.changed(name) && !(value.isEmpty() && value.asString("").isEmpty())) {
                throw new ResourceException("Gantry does not support " + name + '.');
            }
        }
    }
}
