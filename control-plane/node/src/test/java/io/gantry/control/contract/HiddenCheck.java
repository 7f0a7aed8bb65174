package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.engines.HiddenDatabase;
import java.util.List;
import java.util.Set;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Checks that a user with all permissions can neither see nor name the resources that a database runs on. */
final class HiddenCheck {
    /** To these services a name is only text, which users may store. */
    private static final Set<String> STORES =
            Set.of("dynamodb", "iam", "kms", "logs", "s3", "secretsmanager", "sns", "sqs", "ssm", "sts");

    private HiddenCheck() {}

    static void run(Trial trial) {
        trial.markDirty();
        trial.sandbox.withDatabase(() -> {
            boolean stores = STORES.contains(trial.contract.service) || trial.example.operation.equals("PutMetricData");
            if (!stores && !trial.example.report) {
                trial.check("hidden.named", () -> assertNamesAreRejected(trial));
            }
            trial.check("hidden.seen", () -> assertNothingIsShown(trial));
        });
        trial.markDirty();
    }

    private static Sandbox.Sender administrator(Trial trial) {
        return trial.sandbox.userWith(List.of(Policies.allow("*", "*")));
    }

    /** A read is sent again without each of its members, which may be filters, and without all of them. */
    private static void assertNothingIsShown(Trial trial) {
        Sandbox.Sender user = administrator(trial);
        HiddenDatabase database = trial.sandbox.database;
        database.assertAbsentFrom(trial.send(user, trial.call).toString());
        if (trial.example.write) {
            return;
        }
        SdkPojo bare = trial.call.request();
        for (SdkField<?> field : bare.sdkFields()) {
            if (Models.get(bare, field.memberName()) != null) {
                bare = Models.with(bare, field, null);
                database.assertAbsentFrom(replyTo(trial, user, trial.call.with(field.memberName(), null)));
            }
        }
        database.assertAbsentFrom(replyTo(trial, user, new Call(trial.call.method(), bare, trial.call.payload())));
    }

    private static String replyTo(Trial trial, Sandbox.Sender user, Call call) {
        try {
            return trial.sandbox.send(user, call).toString();
        } catch (SdkClientException | IllegalArgumentException incomplete) {
            // The SDK needs the members of a URL.
            return "";
        }
    }

    /** Each text of the request is replaced by the hidden names of its kind, or else by that of the snapshot. */
    private static void assertNamesAreRejected(Trial trial) {
        Sandbox.Sender user = administrator(trial);
        HiddenDatabase database = trial.sandbox.database;
        for (String text :
                Models.texts(Models.tree(trial.call.request())).distinct().toList()) {
            String name = database.names().stream()
                    .filter(each -> kindOf(each).equals(kindOf(text)))
                    .findFirst()
                    .orElse(database.snapshot);
            Call call = trial.call.mapTexts(each -> each.equals(text) ? name : each);
            if (!call.equals(trial.call)) {
                Answer answer = trial.sandbox.send(user, call);
                assertThat(answer.status())
                        .as("%s in place of %s: %s", name, text, answer)
                        .isBetween(400, 499);
                answer.assertUnchanged();
            }
        }
    }

    /** An ARN up to its resource type, or the prefix of an id. */
    private static String kindOf(String name) {
        return name.split(name.startsWith("arn:") ? "/" : "-", 2)[0];
    }
}
