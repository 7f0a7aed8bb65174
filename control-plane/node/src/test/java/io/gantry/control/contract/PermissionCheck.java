package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Checks that an operation needs a signature, and exactly the expected permissions. */
final class PermissionCheck {
    private static final String TAGS = "Tags|TagSpecifications|(Backup|FileSystem|RecoveryPoint).*Tags";

    private PermissionCheck() {}

    static void run(Trial trial) {
        trial.check(
                "auth.unsigned",
                () -> trial.send(Sandbox.OWNER.withHeader("authorization", null), trial.call)
                        .assertRejected());
        if (!trial.example.needsPermission) {
            trial.check(
                    "auth.exact",
                    () -> send(trial, List.of(new Trial.Need("none:None", "*")), trial.call)
                            .assertSucceeded());
            return;
        }
        for (int i = 0; i < trial.needs.size(); i++) {
            int index = i;
            trial.check(
                    "auth.action",
                    () -> sendWithout(trial, trial.needs.get(index).action()).assertDenied());
            trial.check("auth.other-arn", () -> {
                List<Trial.Need> needs = allNeeds(trial);
                Trial.Need need = needs.get(index);
                needs.set(
                        index,
                        new Trial.Need(
                                need.action(), need.arn().equals("*") ? "arn:aws:*:*:*:*" : need.arn() + "-other"));
                send(trial, needs, trial.call).assertDenied();
            });
        }
        trial.check("auth.read-only", () -> {
            Answer answer = trial.send(trial.sandbox.reader, trial.call);
            if (trial.example.write) {
                answer.assertDenied();
            } else {
                answer.assertSucceeded();
            }
        });
        if (createsWithTags(trial)) {
            trial.check("auth.tag-on-create", () -> {
                assertThat(Models.get(trial.call.request(), TAGS))
                        .as("the example's tags")
                        .isNotNull();
                sendWithout(trial, tagAction(trial)).assertDenied();
            });
            trial.check(
                    "auth.untagged-create",
                    () -> send(trial, trial.needs, trial.call.with(TAGS, null)).assertSucceeded());
        }
        trial.check("auth.exact", () -> send(trial, allNeeds(trial), trial.call).assertSucceeded());
    }

    private static boolean createsWithTags(Trial trial) {
        return trial.example.creates != null
                && trial.example.creates.isTagged()
                && Models.field(trial.call.request(), TAGS) != null;
    }

    private static String tagAction(Trial trial) {
        return Objects.requireNonNullElseGet(trial.example.tagAction, trial.example.creates::tagAction);
    }

    private static List<Trial.Need> allNeeds(Trial trial) {
        var needs = new ArrayList<>(trial.needs);
        if (createsWithTags(trial)) {
            needs.add(new Trial.Need(tagAction(trial), needs.getFirst().arn()));
        }
        return needs;
    }

    private static Answer sendWithout(Trial trial, String action) {
        return trial.send(
                trial.sandbox.userWith(List.of(Map.of("Effect", "Allow", "NotAction", action, "Resource", "*"))),
                trial.call);
    }

    private static Answer send(Trial trial, List<Trial.Need> allowed, Call call) {
        return trial.send(
                trial.sandbox.userWith(allowed.stream()
                        .map(need -> Policies.allow(need.action(), need.arn()))
                        .toList()),
                call);
    }
}
