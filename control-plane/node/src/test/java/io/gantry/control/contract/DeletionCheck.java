package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Checks what an operation answers once its target, or an instance that it lists, is deleted. */
final class DeletionCheck {
    private static final int SPARE_INSTANCE = 9;

    private DeletionCheck() {}

    static void run(Trial trial) {
        if (trial.slot != null) {
            trial.check("deleted.target", () -> deletedTarget(trial));
        }
        if (trial.example.lists != null) {
            trial.check("deleted.listed", () -> {
                trial.markDirty();
                Instance last = trial.listed().getLast();
                trial.example.lists.remove(last);
                assertThat(last.isIn(trial.send().assertSucceeded().tree()))
                        .as("%s is listed", last)
                        .isFalse();
            });
        }
    }

    private static void deletedTarget(Trial trial) {
        trial.markDirty();
        ResourceContract<?> resource = trial.slot.resource();
        String before = trial.example.write ? "" : trial.send().toString();
        Call call = trial.call;
        try {
            resource.remove(trial.target());
        } catch (AwsServiceException inUse) {
            // The set-up made something depend on the target, so another instance takes its place.
            Instance spare = resource.get(SPARE_INSTANCE);
            resource.remove(spare);
            call = call.replace(trial.target(), spare);
        }
        Answer answer = trial.send(Sandbox.OWNER, call);
        assertThat(answer.code())
                .as("%s", answer)
                .isEqualTo(trial.example.notFound == null ? resource.notFound : trial.example.notFound);
        assertThat(answer.toString()).isNotEqualTo(before);
        if (!answer.succeeded()) {
            answer.assertRejected();
        }
    }
}
