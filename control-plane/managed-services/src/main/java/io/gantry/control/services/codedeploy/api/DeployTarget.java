package io.gantry.control.services.codedeploy.api;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.ApplicationDoesNotExistException;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupDoesNotExistException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupNameRequiredException;

/**
 * What CodeDeploy calls a service: the application and the deployment group that the console of ECS would have made for
 * it, and that {@code aws ecs deploy} assumes. Each service has them, unless its deployment controller is
 * {@code CODE_DEPLOY}.
 */
record DeployTarget(ServiceKey service) {
    private static final int LONGEST_PART = 46;

    String application() {
        return "AppECS-" + suffix();
    }

    String group() {
        return "DgpECS-" + suffix();
    }

    private String suffix() {
        return cut(service.cluster()) + '-' + cut(service.name());
    }

    private static String cut(String name) {
        return name.substring(0, Math.min(name.length(), LONGEST_PART));
    }

    /** The service of an application. */
    static Service ofApplication(ClusterState state, String name) {
        return state.services()
                .values()
                .filter(each -> each.active() && !each.codeDeploy())
                .filter(each -> new DeployTarget(each.key()).application().equals(name))
                .findFirst()
                .orElseThrow(() -> noApplication(name));
    }

    /** The service of a deployment group. */
    static Service ofGroup(ClusterState state, String application, @Nullable String name) {
        Service service = ofApplication(state, application);
        if (name == null || name.isEmpty()) {
            throw (CodeDeployException) DeploymentGroupNameRequiredException.builder()
                    .message("A deployment group name is required.")
                    .build();
        }
        String group = new DeployTarget(service.key()).group();
        if (!group.equals(name)) {
            throw (CodeDeployException) DeploymentGroupDoesNotExistException.builder()
                    .message(
                            "No Deployment Group found for name: %s. That of the service is %s.".formatted(name, group))
                    .build();
        }
        return service;
    }

    private static CodeDeployException noApplication(String name) {
        return (CodeDeployException) ApplicationDoesNotExistException.builder()
                .message(
                        "No application found for name: %s. Each service has one, AppECS-CLUSTER-SERVICE, unless its deployment controller is CODE_DEPLOY."
                                .formatted(name))
                .build();
    }
}
