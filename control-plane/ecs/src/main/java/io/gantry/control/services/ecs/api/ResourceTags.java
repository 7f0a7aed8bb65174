package io.gantry.control.services.ecs.api;

import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.JobRules;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.daemon.DaemonRefs;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Taggable;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.tagging.Tagged;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.ecs.model.TagResourceRequest;
import software.amazon.awssdk.services.ecs.model.TagResourceResponse;
import software.amazon.awssdk.services.ecs.model.UntagResourceRequest;
import software.amazon.awssdk.services.ecs.model.UntagResourceResponse;

/** The operations on tags, which name a resource by its ARN. */
final class ResourceTags {
    private final EcsRequest log;

    ResourceTags(EcsRequest log) {
        this.log = log;
    }

    TagResourceResponse tag(TagResourceRequest request) {
        Taggable resource = existing(log.fresh(), request.resourceArn());
        var tags = Tags.checked(request.tags(), place(resource));
        // What a job was asked to do, and what has no meaning elsewhere, is not changed afterwards.
        JobRules.rejectJobTags(tags, "TagResource");
        log.accept(new ClusterCommand.TagResource(resource, tags));
        return TagResourceResponse.builder().build();
    }

    UntagResourceResponse untag(UntagResourceRequest request) {
        request.tagKeys().forEach(Tags::checkKey);
        request.tagKeys().forEach(key -> JobRules.rejectJobTagKey(key, "UntagResource"));
        Taggable resource = existing(log.fresh(), request.resourceArn());
        log.accept(new ClusterCommand.UntagResource(resource, request.tagKeys()));
        return UntagResourceResponse.builder().build();
    }

    private static GantryTag.Place place(Taggable resource) {
        return switch (resource.kind()) {
            case CAPACITY_PROVIDER -> GantryTag.Place.CAPACITY_PROVIDER;
            case CLUSTER -> GantryTag.Place.CLUSTER;
            case SERVICE -> GantryTag.Place.SERVICE;
            case TASK -> GantryTag.Place.TASK;
            case TASK_DEFINITION -> GantryTag.Place.TASK_DEFINITION;
            case CONTAINER_INSTANCE -> GantryTag.Place.CONTAINER_INSTANCE;
            case TASK_SET -> GantryTag.Place.TASK_SET;
            case DAEMON -> GantryTag.Place.DAEMON;
            case DAEMON_TASK_DEFINITION -> GantryTag.Place.DAEMON_TASK_DEFINITION;
        };
    }

    private static Taggable existing(ClusterState state, String arn) {
        Taggable resource = resource(state, arn);
        if (resource == null) {
            throw ApiErrors.of(new Refused(Cause.RESOURCE_NOT_FOUND, "The specified resource wasn't found."));
        }
        return resource;
    }

    /** Resources that are no longer active still have their tags, but for clusters. */
    ListTagsForResourceResponse list(ListTagsForResourceRequest request) {
        ClusterState state = log.fresh();
        Taggable resource = resource(state, request.resourceArn());
        if (resource == null) {
            throw unknown(request.resourceArn());
        }
        Tagged found = Tagged.of(state, resource);
        Refused refusal = found.refusal();
        if (refusal != null && refusal.cause() == Cause.RESOURCE_NOT_FOUND) {
            throw unknown(request.resourceArn());
        }
        if (refusal != null && resource.kind() == Taggable.Kind.CLUSTER) {
            throw ApiErrors.of(refusal);
        }
        return ListTagsForResourceResponse.builder().tags(found.tags()).build();
    }

    /** The tags that the handlers find for an ARN; null if it cannot name a resource. */
    static @Nullable Tagged find(ClusterState state, String arn) {
        try {
            Taggable resource = resource(state, arn);
            return resource == null ? null : Tagged.of(state, resource);
        } catch (EcsException malformed) {
            return null;
        }
    }

    static EcsException unknown(String arn) {
        return ApiErrors.invalid("The specified resource was not found: " + arn);
    }

    /** The resource that an ARN names; null if no resource can have its id. */
    private static @Nullable Taggable resource(ClusterState state, String given) {
        Arn arn = Arn.parse(given);
        if (arn == null || !arn.service().equals("ecs")) {
            throw malformed();
        }
        var refs = new Refs(EcsArns.of(state));
        return switch (arn.resourceType()) {
            case "cluster" -> Taggable.of(Taggable.Kind.CLUSTER, refs.clusterName(given));
            case "capacity-provider" -> Taggable.of(Taggable.Kind.CAPACITY_PROVIDER, refs.capacityProvider(given));
            case "task-definition" -> definition(refs.definition(given));
            case "service" -> {
                ServiceKey key = refs.service(cluster(state, arn), given);
                yield Taggable.of(Taggable.Kind.SERVICE, key);
            }
            case "task" -> {
                TaskId id = refs.task(cluster(state, arn), given);
                yield id == null ? null : Taggable.of(Taggable.Kind.TASK, id);
            }
            case "container-instance" -> {
                WorkerId id = refs.instance(cluster(state, arn), given);
                yield id == null ? null : Taggable.of(Taggable.Kind.CONTAINER_INSTANCE, id);
            }
            case "task-set" -> set(refs, given);
            case "daemon" -> Taggable.of(Taggable.Kind.DAEMON, new DaemonRefs(state).daemon(given));
            case "daemon-task-definition" -> daemonDefinition(new DaemonRefs(state), given);
            default -> throw malformed();
        };
    }

    private static Taggable set(Refs refs, String given) {
        List<String> parts = refs.parts(given, "task-set");
        if (parts.size() < 2) {
            throw malformed();
        }
        var service = new ServiceKey(parts.getFirst(), parts.get(1));
        return Taggable.taskSet(service, refs.taskSet(service, given));
    }

    private static Taggable daemonDefinition(DaemonRefs refs, String given) {
        Refs.DefinitionRef meant = refs.definition(given);
        Integer revision = meant.revision();
        if (revision == null) {
            throw malformed();
        }
        return Taggable.of(Taggable.Kind.DAEMON_TASK_DEFINITION, TaskDefinitionKey.ofDaemon(meant.family(), revision));
    }

    private static Taggable definition(Refs.DefinitionRef meant) {
        Integer revision = meant.revision();
        if (revision == null) {
            throw malformed();
        }
        return Taggable.of(Taggable.Kind.TASK_DEFINITION, new TaskDefinitionKey(meant.family(), revision));
    }

    /** The cluster in a resource's ARN; rejects the short ARN format, which has none. */
    private static String cluster(ClusterState state, Arn arn) {
        int slash = arn.resourceName().indexOf('/');
        if (slash < 0) {
            throw ApiErrors.invalid("Long arn format must be used for tagging operations");
        }
        String cluster = arn.resourceName().substring(0, slash);
        if (state.clusters().get(cluster) == null) {
            throw ApiErrors.noCluster();
        }
        return cluster;
    }

    private static EcsException malformed() {
        return ApiErrors.invalid("The ARN provided is invalid.");
    }
}
