package io.gantry.control.services.lambda.core;

import static io.gantry.control.services.lambda.core.LambdaState.LATEST;

/** A function's name, with a version or alias unless that is empty. */
public record FunctionName(String name, String qualifier) {
    /** Takes {@code name}, {@code name:qualifier} or an ARN. */
    public static FunctionName parse(String text) {
        String[] parts = text.replaceFirst("^arn:.*?:function:", "").split(":", 2);
        return new FunctionName(parts[0], parts.length > 1 ? parts[1] : "");
    }

    public String orLatest() {
        return qualifier.isEmpty() ? LATEST : qualifier;
    }

    @Override
    public String toString() {
        return qualifier.isEmpty() ? name : name + ':' + qualifier;
    }
}
