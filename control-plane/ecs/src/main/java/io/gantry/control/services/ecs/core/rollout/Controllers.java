package io.gantry.control.services.ecs.core.rollout;

import io.gantry.control.services.ecs.core.state.Service;
import org.jspecify.annotations.Nullable;

/**
 * Validates a change of a service's deployment controller. ECS's deployment becomes a non-primary task set; in the
 * other direction, the primary task set becomes what ECS's next deployment replaces.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/update-service-parameters.html">Deployment
 *     controller</a>
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/troubleshooting-deployment-controller-migration.html">Its
 *     error messages</a>
 */
public final class Controllers {
    private static final String UPDATING = "Updating the deployment controller ";

    private Controllers() {}

    /**
     * Why a service may not be deployed by another controller now; null if it may, or if it is the one it has.
     *
     * @param external whether the new controller is not ECS
     */
    public static @Nullable String refusal(Service service, boolean external) {
        if (service.external() == external) {
            return null;
        }
        if (external && service.daemon()) {
            return "The EXTERNAL deployment controller type is not supported for services using"
                    + " the DAEMON scheduling strategy.";
        }
        if (service.ongoing() != null) {
            return UPDATING
                    + "is not supported during an ongoing service deployment. Please wait for it"
                    + " to end and try again.";
        }
        if (service.deployments().size() > 1) {
            return UPDATING
                    + "is not supported when there are multiple tasksets in the service. Please"
                    + " ensure your service has only one taskset and try again.";
        }
        return external || service.primarySet() != null
                ? null
                : UPDATING
                        + "requires a primary taskset in the service. Please ensure your service"
                        + " has a primary taskset and try again.";
    }
}
