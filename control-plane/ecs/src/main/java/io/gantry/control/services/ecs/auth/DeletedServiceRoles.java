package io.gantry.control.services.ecs.auth;

import io.gantry.common.check.Check;
import io.gantry.control.aws.Headroom;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.iam.core.DeletedRole;
import io.gantry.control.services.iam.core.IamState;
import java.util.stream.Stream;

/** Warns of services whose tasks cannot be replaced, because their task role or execution role was deleted. */
public final class DeletedServiceRoles {
    private DeletedServiceRoles() {}

    public static Stream<Headroom> of(State root) {
        return ClusterState.of(root)
                .everywhere()
                .flatMap(region -> region.services()
                        .values()
                        .filter(service -> service.status() == Service.LifeStatus.ACTIVE && service.desiredCount() > 0)
                        .flatMap(service -> of(root, region, service)));
    }

    private static Stream<Headroom> of(State root, ClusterState region, Service service) {
        String account = Check.present(region.realm(), "realm").account();
        return service.deployments().stream()
                .flatMap(each -> Stream.ofNullable(region.taskDefinitions().get(each.taskDefinition())))
                .flatMap(row -> Stream.of(
                        row.definition().taskRoleArn(), row.definition().executionRoleArn()))
                .filter(role -> role != null && !role.isEmpty())
                .filter(role ->
                        DeletedRole.exists(root, account, role) && IamState.findRole(root, account, role) == null)
                .limit(1)
                .map(role -> Headroom.ofAccess(
                                "service_role",
                                "The service",
                                service.key().cluster() + '/' + service.key().name(),
                                "it cannot start tasks until you create its deleted role " + role
                                        + " again, or give it another.")
                        .in(region.state()));
    }
}
