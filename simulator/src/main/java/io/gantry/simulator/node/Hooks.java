package io.gantry.simulator.node;

import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.simulator.time.Agenda;
import java.net.URI;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Simulates the lifecycle hooks of deployments. They succeed unless their address is like {@code http://hooks/FAILED},
 * and sometimes answer IN_PROGRESS first.
 */
final class Hooks implements Webhooks {
    private static final long LONGEST_NANOS = 2_000_000_000L;
    private static final double BUSY = 0.3;

    private final Agenda agenda;
    private final SplittableRandom random;

    Hooks(Agenda eventQueue, SplittableRandom random) {
        this.agenda = eventQueue;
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
