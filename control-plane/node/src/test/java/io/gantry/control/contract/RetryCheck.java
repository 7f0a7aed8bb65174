package io.gantry.control.contract;

/** Checks that a repeated write gives the same reply and takes effect once. */
final class RetryCheck {
    private RetryCheck() {}

    static void run(Trial trial) {
        trial.check(
                "retry.invocation",
                () -> sendTwice(trial, Sandbox.OWNER.withHeader("amz-sdk-invocation-id", "repeated")));
        if (trial.call.hasClientToken()) {
            trial.check("retry.client-token", () -> sendTwice(trial, Sandbox.OWNER));
        }
    }

    private static void sendTwice(Trial trial, Sandbox.Sender sender) {
        Answer first = trial.send(sender, trial.call).assertSucceeded();
        Answer second = trial.send(sender, trial.call);
        second.assertSameAs(first);
        second.assertUnchanged();
    }
}
