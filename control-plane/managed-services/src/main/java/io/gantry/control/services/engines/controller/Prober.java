package io.gantry.control.services.engines.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.DesiredState;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Tells a member its desired state, if it lacks that, and reads its report. */
public record Prober(NodeContext node, TaskCommands commands, NodeTls tls) {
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
        return CompletableFuture.supplyAsync(
                        () -> tells ? DesiredState.render(view, member.number(), secrets(view)) : "",
                        node.storage().executor())
                .thenCompose(input -> commands.run(
                        region,
                        task,
                        tells ? DesiredState.command("probe", stamp) : DesiredState.command("probe"),
                        input,
                        view.server().roles().standby() == 0 ? TIMEOUT : TIMEOUT_WITH_STANDBY))
                .thenApply(Report::parse)
                .exceptionally(failure -> {
                    log.atDebug()
                            .setCause(failure)
                            .addKeyValue("server", view.spec().id())
                            .log("a probe failed");
                    return failure.getCause() instanceof AwsServiceException keyless
                            ? new Report(
                                    Map.of("problem", keyless.awsErrorDetails().errorMessage()))
                            : Report.NONE;
                });
    }

    private Map<String, String> secrets(ServerView view) {
        var cipher = new FieldCipher(node.keyring(), view.state());
        Passwords passwords = view.spec().access().passwords();
        Instant now = node.clock().now();
        // Without an authority of the installation, clients can encrypt but not verify.
        CertificateAuthority authority =
                Objects.requireNonNullElseGet(tls.authority(), () -> CertificateAuthority.generate(now));
        var issued = authority.issue(
                CertificateAuthority.Use.SERVER,
                view.spec().id(),
                view.hosts(),
                now,
                DesiredState.CERTIFICATE_LIFETIME);
        try {
            return Map.of(
                    "password",
                    cipher.decrypt(passwords.master(), Passwords.BINDING),
                    "admin_password",
                    cipher.decrypt(passwords.admin(), Passwords.BINDING),
                    "certificate",
                    CertificateAuthority.pem("CERTIFICATE", issued.certificate().getEncoded()),
                    "authority",
                    authority.toPem(),
                    "private_key",
                    CertificateAuthority.pem("PRIVATE KEY", issued.key().getEncoded()));
        } catch (CertificateEncodingException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
