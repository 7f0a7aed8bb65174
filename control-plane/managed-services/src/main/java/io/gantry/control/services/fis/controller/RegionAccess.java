package io.gantry.control.services.fis.controller;

import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.fis.core.ExperimentRow;
import io.gantry.control.services.fis.core.FisState;
import io.gantry.control.services.iam.auth.ServiceRoles;
import software.amazon.awssdk.core.SdkPojo;

/** Reads and writes one account and region for its experiments. All methods block. */
record RegionAccess(RegionLoop.Scope scope, Authorizer authorizer) {
    private static final ServiceRoles ROLES = new ServiceRoles(FisState.SERVICE_PRINCIPAL);

    /** {@code gantry chaos run} names this role, and has its caller's rights unless it was created. */
    private static final String CHAOS_ROLE = ":role/gantry-chaos";

    NodeContext node() {
        return scope.node();
    }

    State root() {
        return node().replica().state();
    }

    ClusterState state() {
        return ClusterState.of(root().in(scope.region()));
    }

    /** What AWS does under its service-linked role: it finds targets, reads alarms and undoes changes. */
    Identity account() {
        return ROLES.ofAccount(scope.region());
    }

    Identity roleOf(ExperimentRow row) {
        String role = row.experiment().roleArn();
        boolean strict = node().strictRoles() && !role.endsWith(CHAOS_ROLE);
        return ROLES.of(root(), scope.region(), role, row.experiment().arn(), row.startedBy(), strict);
    }

    void require(ExperimentRow row, Permission permission) {
        authorizer.requireWithoutWaiting(roleOf(row), permission);
    }

    <R extends SdkPojo> R read(SdkPojo request, Class<R> response) {
        return node().calls().callBlocking(account(), request, response, null);
    }

    Reply commit(Command command) {
        return commit(scope.region(), command);
    }

    /** Returns once this node has applied the command. */
    Reply commit(AccountRegion region, Command command) {
        var target = new LogAccess.Target(
                root().isHome(region) ? node().commands() : node().commands().within(region),
                node().replica(),
                node().clock(),
                node().waiting(),
                LogAccess.DEFAULT_TIMEOUT,
                AwsErrors::unavailable);
        LogAccess access = LogAccess.writing(target, null);
        CommandLog.Committed committed = access.await(target.log().submit(command));
        access.await(node().replica().await(committed.index()));
        return committed.reply();
    }
}
