package io.gantry.control.services.acm.controller;

import io.gantry.common.check.Check;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.acme.AcmeSession;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.acme.NetworkObservations;
import io.gantry.control.services.acm.api.OrderStore;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.acm.core.AcmeOrder;
import io.gantry.control.services.acm.core.Challenge;
import io.gantry.control.services.acm.core.RenewalSchedule;
import io.gantry.control.services.acm.core.StoredCertificate;
import io.gantry.control.services.acm.core.ValidationPlanner;
import java.io.UncheckedIOException;
import java.net.URL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.TokenChallenge;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the next step of one ACME order, and stores the result. It blocks. */
final class OrderStep {
    private static final Logger log = LoggerFactory.getLogger(OrderStep.class);

    /**
     * What all steps of a node share.
     *
     * @param accountUrl saves a request in each step; forgotten after a rejection, as the authority may have lost the
     *     account
     */
    record Environment(
            NodeContext node,
            @Nullable AcmeSettings settings,
            Function<State, List<BalancerAddress>> workers,
            AtomicReference<@Nullable URL> accountUrl,
            OrderBudget budget) {}

    private final Environment environment;
    private final NodeContext node;
    private final AccountRegion region;
    private final StoredCertificate certificate;
    private Resource<AcmeOrder> row;

    OrderStep(Environment environment, RegionLoop.Scope scope, Resource<AcmeOrder> row) {
        this.environment = environment;
        this.node = scope.node();
        this.region = scope.region();
        this.certificate = Check.present(AcmState.CERTIFICATES.find(scope.state(), row.id()), row.id())
                .model();
        this.row = row;
    }

    /** Returns false if the order must be polled. */
    boolean run() {
        AcmeOrder before = row.model();
        AcmeOrder next = next();
        if (next == null) {
            log.atInfo().addKeyValue("certificate", row.id()).log("the ACME authority has issued a certificate");
            return true;
        }
        if (!next.equals(row.model())) {
            store().save(row, next);
        }
        if (next.reason() != null && !next.reason().equals(before.reason())) {
            log.atInfo()
                    .addKeyValue("certificate", row.id())
                    .addKeyValue("reason", next.reason())
                    .log("a certificate is waiting");
        }
        return !Objects.equals(before.attempt(), next.attempt()) || next.dueAtMillis() > now();
    }

    /** The order after this step; null if it has been stored together with a new certificate. */
    private @Nullable AcmeOrder next() {
        AcmeSettings settings = environment.settings();
        List<String> denied = settings == null
                ? order().names()
                : AcmeDomain.uncovered(settings.domains(), node.replica().state(), region.account(), order().names());
        if (settings == null || !denied.isEmpty()) {
            return stalled(
                    "The leader's setting acme-domains does not give %s to this account.".formatted(denied.getFirst()));
        }
        try (var session = new AcmeSession(settings)) {
            if (!order().isRenewing(now())) {
                return pollRenewalInfo(settings, session);
            }
            AcmeOrder next = attempt(settings, session);
            return next == null ? null : next.notBefore(session.retryAfterMillis());
        }
    }

    private @Nullable AcmeOrder attempt(AcmeSettings settings, AcmeSession session) {
        AcmeOrder.Attempt attempt = order().attempt();
        if (attempt == null) {
            return order().begun(node.ids().uuid().toString(), now());
        }
        try {
            return switch (attempt.phase()) {
                case CHECKING -> checkAndOrder(settings, session);
                case ORDERING -> resumeOrdering(settings, session);
                case PUBLISHING, VALIDATING -> advance(settings, session);
            };
        } catch (UncheckedIOException nameServer) {
            return stalled(String.valueOf(nameServer.getMessage()));
        } catch (AcmeException | AcmeProtocolException | AcmeLazyLoadingException failure) {
            return afterFailure(failure, session);
        } catch (RuntimeException failure) {
            log.atWarn().addKeyValue("certificate", row.id()).setCause(failure).log("a step of an ACME order failed");
            return stalled("A step has failed, and the leader's log has the cause.");
        }
    }

    private AcmeOrder afterFailure(Exception failure, AcmeSession session) {
        Throwable cause = failure instanceof AcmeLazyLoadingException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        if (cause instanceof AcmeServerException) {
            environment.accountUrl().set(null);
            return order().rejected(
                            "The authority rejected a request: %s.".formatted(cause.getMessage()),
                            Math.max(retryAtMillis(), session.retryAfterMillis()),
                            now());
        }
        return stalled("A call of the authority failed: %s."
                .formatted(cause.getCause() == null ? cause.getMessage() : cause.getCause()));
    }

    private AcmeOrder checkAndOrder(AcmeSettings settings, AcmeSession session) throws AcmeException {
        ValidationPlanner.Plan plan = planner(settings).plan(order());
        if (plan.problem() != null) {
            return stalled(plan.problem());
        }
        if (!region.account().equals(home().account()) && !environment.budget().take(region.account(), now())) {
            return stalled(OrderBudget.EXCEEDED);
        }
        row = store().save(row, order().checked(plan.dnsNames(), now()));
        logIn(settings, session);
        return order().ordered(session.createOrder(order().names(), OrderStore.parse(certificate)));
    }

    private AcmeOrder resumeOrdering(AcmeSettings settings, AcmeSession session) throws AcmeException {
        logIn(settings, session);
        String url = session.findOrder(order().names());
        return order().ordered(url != null ? url : session.createOrder(order().names(), OrderStore.parse(certificate)));
    }

    private @Nullable AcmeOrder advance(AcmeSettings settings, AcmeSession session) throws AcmeException {
        logIn(settings, session);
        Order remote = session.order(Check.present(order().current().url(), row.id()));
        return switch (remote.getStatus()) {
            case PENDING ->
                order().current().phase() == AcmeOrder.Phase.PUBLISHING
                        ? publishAndTrigger(settings, remote)
                        : stalled("The authority is validating the names.");
            case READY -> {
                remote.execute(store().attemptKey(row));
                yield order().triggered();
            }
            case PROCESSING -> order().triggered();
            case VALID -> {
                List<X509Certificate> chain = remote.getCertificate().getCertificateChain();
                String problem = chain.isEmpty() ? "The authority sent no certificate." : store().issue(row, chain);
                yield problem == null ? null : order().failed(problem, retryAtMillis());
            }
            default ->
                order().failed("The order has failed: %s.".formatted(AcmeSession.error(remote)), retryAtMillis());
        };
    }

    private AcmeOrder publishAndTrigger(AcmeSettings settings, Order remote) throws AcmeException {
        Map<Challenge, TokenChallenge> open =
                AcmeSession.challenges(remote, order().current().dnsNames());
        List<Challenge> wanted = List.copyOf(open.keySet());
        if (!order().current().challenges().containsAll(wanted)) {
            return order().publishing(wanted, now());
        }
        String problem = planner(settings).problem(wanted);
        if (problem != null) {
            return stalled(problem);
        }
        for (TokenChallenge challenge : open.values()) {
            if (challenge.getStatus() == Status.PENDING) {
                challenge.trigger();
            }
        }
        return order().triggered();
    }

    /** Without an answer, the schedule stays as it is. */
    private AcmeOrder pollRenewalInfo(AcmeSettings settings, AcmeSession session) {
        long renewAt = order().renewAtMillis();
        try {
            logIn(settings, session);
            X509Certificate issued = OrderStore.parse(certificate);
            RenewalInfo info = issued == null ? null : session.renewalInfo(issued);
            if (info != null) {
                renewAt = RenewalSchedule.of(certificate)
                        .renewAtMillis(
                                info.getSuggestedWindowStart().toEpochMilli(),
                                info.getSuggestedWindowEnd().toEpochMilli());
            }
        } catch (AcmeException | AcmeProtocolException | AcmeLazyLoadingException failure) {
            log.atInfo()
                    .addKeyValue("certificate", row.id())
                    .addKeyValue("cause", failure.getMessage())
                    .log("no renewal information");
        }
        return order().scheduled(renewAt, RenewalSchedule.nextPollMillis(session.retryAfterMillis(), now()));
    }

    private void logIn(AcmeSettings settings, AcmeSession session) throws AcmeException {
        var key = OrderStore.of(node, home()).accountKey(settings.directory());
        environment.accountUrl().set(session.logIn(key, environment.accountUrl().get()));
    }

    private AccountRegion home() {
        return Check.present(node.replica().state().realm(), "realm").home();
    }

    private ValidationPlanner planner(AcmeSettings settings) {
        return NetworkObservations.planner(
                settings, environment.workers().apply(node.replica().state()));
    }

    private AcmeOrder stalled(String problem) {
        return order().stalled(problem, retryAtMillis(), now());
    }

    private long retryAtMillis() {
        return now() + RenewalSchedule.of(certificate).backoffMillis(order().failures());
    }

    private AcmeOrder order() {
        return row.model();
    }

    private OrderStore store() {
        return OrderStore.of(node, region);
    }

    private long now() {
        return node.clock().nowMillis();
    }
}
