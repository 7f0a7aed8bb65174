package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;

/** Checks that callers and ARNs of another account or region do not reach the owner's resources. */
final class IsolationCheck {
    private IsolationCheck() {}

    static void run(Trial trial) {
        trial.check(
                "isolation.account",
                () -> assertIsolated(
                        trial, Sandbox.Sender.root(Sandbox.OTHER_ACCOUNT, TestNode.REGION), trial.call, false));
        Sandbox.Sender remote = Sandbox.Sender.root(TestNode.ACCOUNT, Sandbox.OTHER_REGION);
        if (trial.contract.global) {
            trial.check("isolation.global", () -> {
                Answer answer = trial.send(remote, trial.call).assertSucceeded();
                if (!trial.example.write) {
                    answer.assertSameAs(trial.send());
                }
            });
        } else {
            trial.check("isolation.region", () -> assertIsolated(trial, remote, trial.call, false));
        }
        if (trial.slot != null) {
            trial.check("arn.region", () -> sendOtherArn(trial, TestNode.REGION, Sandbox.OTHER_REGION));
            trial.check("arn.account", () -> sendOtherArn(trial, TestNode.ACCOUNT, Sandbox.OTHER_ACCOUNT));
        }
    }

    /** Also puts the ARN in place of a name, because many members accept both. */
    private static void sendOtherArn(Trial trial, String own, String other) {
        Instance target = trial.target();
        String arn = target.arn().replace(':' + own + ':', ':' + other + ':');
        Call call = trial.call.replace(target, new Instance(arn, arn));
        if (!arn.equals(target.arn()) && !call.equals(trial.call)) {
            // A put may take the ARN for the name of a new resource.
            boolean byName =
                    Models.texts(Models.tree(trial.call.request())).noneMatch(text -> text.contains(target.arn()));
            assertIsolated(trial, Sandbox.OWNER, call, byName);
        }
    }

    private static void assertIsolated(Trial trial, Sandbox.Sender sender, Call call, boolean mayCreate) {
        Answer answer = trial.send(sender, call);
        if (!answer.succeeded()) {
            assertThat(answer.status()).as("%s", answer).isLessThan(500);
        }
        assertThat(answer.diff().overwrittenTables())
                .as("the owner's changed tables")
                .isEmpty();
        if (!mayCreate) {
            assertThat(answer.diff().grownTables())
                    .as("the owner's grown tables")
                    .isEmpty();
        }
        if (answer.succeeded() && !trial.example.write) {
            Object request = Models.tree(call.request());
            assertThat(trial.sandbox.instances.values())
                    .as("disclosed instances")
                    .noneMatch(each -> each.isIn(answer.tree()) && !each.isIn(request));
            if (trial.slot != null) {
                assertThat(answer.toString())
                        .as("the owner's reply")
                        .isNotEqualTo(trial.send().toString());
            }
        }
    }
}
