package io.gantry.simulator.node;

import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.simulator.time.EventQueue;
import java.net.URI;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Simulates the lifecycle hooks of deployments. They succeed unless their address is like {@code http://hooks/FAILED},
 * and sometimes answer IN_PROGRESS first.
 */
final class Hooks implements Webhooks {
    private static final long MAX_LATENCY_NANOS = 2_000_000_000L;
    private static final double IN_PROGRESS_PROBABILITY = 0.3;

    private final EventQueue eventQueue;
    private final SplittableRandom random;

    Hooks(EventQueue eventQueue, SplittableRandom random) {
        this.eventQueue = eventQueue;
        this.random = random;
    }

    @Override
    public CompletableFuture<Answer> call(URI target, String payload) {
        var answer = new CompletableFuture<Answer>();
        String status = random.nextDouble() < IN_PROGRESS_PROBABILITY ? "IN_PROGRESS" : verdict(target);
        String body = "{\"hookStatus\":\"%s\",\"callBackDelay\":5}".formatted(status);
        eventQueue.after(random.nextLong(MAX_LATENCY_NANOS), () -> answer.complete(new Answer(200, body)));
        return answer;
    }

    private static String verdict(URI target) {
        return "/FAILED".equals(target.getPath()) ? "FAILED" : "SUCCEEDED";
    }
}
