package io.gantry.simulator.node;

import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.simulator.time.Agenda;
import java.net.URI;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Life-cycle hooks of deployments. They say that all is well, but for those with an address such as
 * {@code http://hooks/FAILED}; some have to be asked a few times.
 */
final class Hooks implements Webhooks {
    private static final long LONGEST_NANOS = 2_000_000_000L;
    private static final double BUSY = 0.3;

    private final Agenda agenda;
    private final SplittableRandom random;

    Hooks(Agenda agenda, SplittableRandom random) {
        this.agenda = agenda;
        this.random = random;
    }

    @Override
    public CompletableFuture<Answer> call(URI target, String payload) {
        var answer = new CompletableFuture<Answer>();
        String status = random.nextDouble() < BUSY ? "IN_PROGRESS" : verdict(target);
        String body = "{\"hookStatus\":\"%s\",\"callBackDelay\":5}".formatted(status);
        agenda.after(random.nextLong(LONGEST_NANOS), () -> answer.complete(new Answer(200, body)));
        return answer;
    }

    private static String verdict(URI target) {
        return "/FAILED".equals(target.getPath()) ? "FAILED" : "SUCCEEDED";
    }
}
