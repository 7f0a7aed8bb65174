package io.gantry.control.services.ecs.api.common;

import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.UUID;

/** Builds the ARNs of ECS resources in one account and region. */
public record EcsArns(InstallationIdentity realm) {

    public static EcsArns of(ClusterState state) {
        InstallationIdentity realm = state.realm();
        if (realm == null) {
            throw ApiErrors.notInitialized();
        }
        return new EcsArns(realm);
    }

    public String cluster(String name) {
        return arn("cluster/" + name);
    }

    public String service(ServiceKey key) {
        return service(key.cluster(), key.name());
    }

    public String service(String cluster, String name) {
        return arn("service/" + cluster + '/' + name);
    }

    public String serviceDeployment(ServiceDeployment.Key key) {
        return arn("service-deployment/" + key.service() + '/' + key.id());
    }

    public String serviceRevision(ServiceKey service, long number) {
        return arn("service-revision/" + service + '/' + number);
    }

    public String taskSet(ServiceKey service, long number) {
        return arn("task-set/" + service + "/ecs-svc/" + number);
    }

    public String task(String cluster, TaskId id) {
        return task(cluster, id.toString());
    }

    public String task(String cluster, String id) {
        return arn("task/" + cluster + '/' + id);
    }

    public String instance(String cluster, WorkerId id) {
        return instance(cluster, id.toString());
    }

    public String instance(String cluster, String id) {
        return arn("container-instance/" + cluster + '/' + id);
    }

    public String container(String cluster, TaskId task, UUID id) {
        return arn("container/" + cluster + '/' + task + '/' + id);
    }

    public String taskDefinition(TaskDefinitionKey key) {
        return key.isDaemon() ? arn("daemon-task-definition/" + key.plain()) : taskDefinition(key.toString());
    }

    public String daemon(ServiceKey key) {
        return arn("daemon/" + path(key));
    }

    public String daemonDeployment(ServiceKey daemon, String id) {
        return arn("daemon-deployment/" + path(daemon) + '/' + id);
    }

    public String daemonRevision(ServiceKey daemon, long number) {
        return arn("daemon-revision/" + path(daemon) + '/' + number);
    }

    private static String path(ServiceKey daemon) {
        return daemon.cluster() + '/' + daemon.plainName();
    }

    public String taskDefinition(String familyAndRevision) {
        return arn("task-definition/" + familyAndRevision);
    }

    public String capacityProvider(String name) {
        return arn("capacity-provider/" + name);
    }

    /** The ARN of the account's root user. */
    public String root() {
        return realm.root();
    }

    private String arn(String resource) {
        return Arn.ecs(realm.region(), realm.account(), resource).toString();
    }
}
