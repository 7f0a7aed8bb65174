package io.gantry.control.services.backup.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.AwsErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StepsTest {
    private static List<String> failures(RuntimeException error, boolean overdue) {
        var messages = new ArrayList<String>();
        var _ = Steps.attempt(() -> CompletableFuture.failedFuture(error), overdue, message -> {
            messages.add(message);
            return CompletableFuture.completedFuture(null);
        });
        return messages;
    }

    @Test
    void aTemporaryErrorFailsOnlyAnOverdueJob() {
        assertThat(failures(AwsErrors.unavailable("no key"), false)).isEmpty();
        assertThat(failures(AwsErrors.unavailable("no key"), true)).containsExactly("no key");
    }
}
