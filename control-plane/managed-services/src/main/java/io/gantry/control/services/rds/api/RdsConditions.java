package io.gantry.control.services.rds.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.RdsState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;

/** Derives the condition keys of RDS from requests and resources. */
final class RdsConditions {
    /** The keys that describe a database, and the members of an instance's requests that hold their values. */
    private static final Map<String, String> MEMBERS = Map.of(
            "rds:DatabaseClass", "DBInstanceClass",
            "rds:DatabaseEngine", "Engine",
            "rds:DatabaseName", "DBName",
            "rds:StorageSize", "AllocatedStorage",
            "rds:MultiAz", "MultiAZ",
            "rds:Piops", "Iops");

    private RdsConditions() {}

    /** Adds the keys of an operation that creates, restores or modifies a database. */
    static void addSettings(Operation<?> operation) {
        var members = new HashMap<>(MEMBERS);
        members.put("rds:PubliclyAccessible", "PubliclyAccessible");
        if (operation.name().contains("Cluster")) {
            members.put("rds:DatabaseName", "DatabaseName");
        }
        if (operation.name().startsWith("Create")) {
            for (String member : List.of("StorageEncrypted", "ManageMasterUserPassword")) {
                operation.condition(
                        "rds:" + member, request -> Boolean.TRUE.equals(RequestMembers.valueOf(request, member)));
            }
        } else {
            members.put("rds:ManageMasterUserPassword", "ManageMasterUserPassword");
        }
        ServerRequests.conditions(operation, members);
    }

    /** Adds {@code rds:req-tag/KEY} for the tags that a request sets. */
    static void addRequestTags(Operation<?> operation) {
        operation.conditions((_, request) -> Permission.prefixed("rds:req-tag/", RequestMembers.tags(request)));
    }

    /** The key of each tag of a resource, such as {@code rds:db-tag/KEY}. */
    static Map<String, List<String>> ofTags(String type, Resource<?> row) {
        return Permission.prefixed(type + "-tag/", row.tags());
    }

    /** The keys of an existing instance. An instance of a cluster has that cluster's storage. */
    static Map<String, List<String>> ofInstance(Scope scope, Resource<Database> row) {
        CreateDbInstanceRequest own = row.model().settings();
        CreateDbInstanceRequest storage =
                RdsState.holder(scope.state(), row).model().settings();
        Map<String, List<String>> keys = ofTags(RdsState.INSTANCE_TYPE, row);
        MEMBERS.forEach((key, member) -> {
            Object value = RequestMembers.valueOf(own, member);
            keys.put(key, Permission.texts(value == null ? RequestMembers.valueOf(storage, member) : value));
        });
        keys.put("rds:MultiAz", Permission.texts(Boolean.TRUE.equals(own.multiAZ())));
        keys.put("rds:StorageEncrypted", Permission.texts(Boolean.TRUE.equals(storage.storageEncrypted())));
        keys.put("rds:Vpc", List.of("true"));
        keys.values().removeIf(List::isEmpty);
        return keys;
    }
}
