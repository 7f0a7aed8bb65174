package io.gantry.control.services.cloudwatch.math;

import java.util.List;

/** What an expression evaluates to. */
sealed interface Value permits Value.Scalar, Value.Text, Value.Array, Series {
    record Scalar(double value) implements Value {}

    record Text(String value) implements Value {}

    record Array(List<Series> elements) implements Value {}

    /** The number at a time; NaN if there is none. */
    default double at(long millis) {
        if (this instanceof Scalar scalar) {
            return scalar.value();
        }
        throw new IllegalArgumentException("expected a number or a single time series");
    }
}
