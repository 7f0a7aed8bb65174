package io.gantry.control.services.engines.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.DesiredState;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Tells a member its desired state, if it lacks that, and reads its report. */
public record Prober(NodeContext node, ProbeTransport transport, Function<ServerView, Map<String, String>> secrets) {
    private static final Logger log = LoggerFactory.getLogger(Prober.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT_WITH_STANDBY = Duration.ofSeconds(5);

    /** Never fails. */
    CompletableFuture<Report> probe(AccountRegion region, ServerView view, ServerCopy member, Report last) {
        Task task = member.task();
        if (task == null || task.last() != Task.Status.RUNNING) {
            return CompletableFuture.completedFuture(Report.NONE);
        }
        String stamp = view.server().stamp();
        boolean tells = !last.text("received").equals(stamp)
                && DesiredState.isCommitted(view, node.clock().nowMillis());
        Duration timeout = view.server().roles().standby() == 0 ? TIMEOUT : TIMEOUT_WITH_STANDBY;
        CompletableFuture<Report> report = tells
                ? CompletableFuture.supplyAsync(
                                () -> DesiredState.render(view, member.number(), secrets.apply(view)),
                                node.storage().executor())
                        .thenCompose(
                                text -> transport.probe(region, task, new ProbeTransport.Update(stamp, text), timeout))
                : transport.probe(region, task, null, timeout);
        return report.exceptionally(failure -> {
            log.atDebug()
                    .setCause(failure)
                    .addKeyValue("server", view.spec().id())
                    .log("a probe failed");
            return failure.getCause() instanceof AwsServiceException keyless
                    ? new Report(Map.of("problem", keyless.awsErrorDetails().errorMessage()))
                    : Report.NONE;
        });
    }
}
