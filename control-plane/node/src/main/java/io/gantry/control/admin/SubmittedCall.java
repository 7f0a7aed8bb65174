package io.gantry.control.admin;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.operator.OperatorRefused;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The command that an operator's call comes down to. */
public record SubmittedCall(CommandLog commands) {
    private static final long PATIENCE_MILLIS = 4_500;

    /** Submits it; throws what a refusal means to the operator. */
    public void accept(Command command) {
        switch (await(commands.submit(command)).reply()) {
            case Reply.Refused refused -> throw OperatorRefused.invalid(refused.message());
            case Reply.Rejected rejected -> throw OperatorRefused.invalid(rejected.message());
            default -> {}
        }
    }

    static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof LogUnavailable unavailable) {
                throw OperatorRefused.unavailable(unavailable.sentence());
            }
            throw OperatorRefused.unavailable("The control plane has not answered in time.");
        }
    }
}
