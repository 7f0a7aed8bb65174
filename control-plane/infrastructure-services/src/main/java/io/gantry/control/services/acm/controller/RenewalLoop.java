package io.gantry.control.services.acm.controller;

import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.StoredCertificate;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.acm.model.RenewCertificateRequest;
import software.amazon.awssdk.services.acm.model.RenewCertificateResponse;

/** Renews the certificates of one account and region that are due, one after another. */
public final class RenewalLoop {
    private static final Logger log = LoggerFactory.getLogger(RenewalLoop.class);
    private static final ServiceRoles ROLES = new ServiceRoles("acm.amazonaws.com");
    private static final Duration PERIOD = Duration.ofMinutes(10);

    private RenewalLoop() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> !AcmState.RENEWALS.isEmpty(state),
                        false,
                        () -> RenewalLoop::run));
    }

    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        CompletableFuture<?> renewals = CompletableFuture.completedFuture(true);
        for (Resource<StoredCertificate> row : AcmState.RENEWALS
                .due(scope.state(), scope.node().clock().nowMillis())
                .filter(each -> AcmState.isEligibleForRenewal(scope.state(), each))
                .toList()) {
            renewals = renewals.thenCompose(_ -> renew(scope, row));
        }
        return renewals;
    }

    private static CompletableFuture<Boolean> renew(RegionLoop.Scope scope, Resource<StoredCertificate> row) {
        var request = RenewCertificateRequest.builder().certificateArn(row.id()).build();
        return scope.node()
                .calls()
                .call(
                        ROLES.ofAccount(scope.region()),
                        request,
                        RenewCertificateResponse.class,
                        row.model().keyVersion())
                .handle((_, failure) -> {
                    if (failure != null) {
                        logFailure(row, failure);
                    }
                    return failure == null;
                });
    }

    private static void logFailure(Resource<StoredCertificate> row, Throwable failure) {
        log.atWarn()
                .addKeyValue("certificate", row.id())
                .addKeyValue("expires", row.model().detail().notAfter())
                .addKeyValue("cause", NodeCalls.error(failure).awsErrorDetails().errorMessage())
                .log("a certificate could not be renewed");
    }
}
