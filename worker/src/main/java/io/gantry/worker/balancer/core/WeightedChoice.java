package io.gantry.worker.balancer.core;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Picks at random in proportion to weights. */
public final class WeightedChoice {
    private WeightedChoice() {}

    /** Returns null if no weight is positive. */
    public static <T> @Nullable T pick(List<T> options, ToDoubleFunction<T> weight, RandomGenerator random) {
        T chosen = null;
        double total = 0;
        for (T option : options) {
            double own = weight.applyAsDouble(option);
            total += own;
            if (own > 0 && random.nextDouble() * total < own) {
                chosen = option;
            }
        }
        return chosen;
    }
}
