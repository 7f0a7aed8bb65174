package io.gantry.control.services.cloudwatch.math;

import java.util.List;

/** A parsed expression of metric math. */
sealed interface Expression {
    record Constant(double value) implements Expression {}

    /** A quoted string or a keyword such as {@code REPEAT}. */
    record Text(String value) implements Expression {}

    record Reference(String id) implements Expression {}

    record Array(List<Expression> elements) implements Expression {}

    record Call(String function, List<Expression> arguments) implements Expression {}

    /** Operands of one precedence, with an operator between each two. It is evaluated from the left. */
    record Chain(List<Expression> operands, List<String> operators) implements Expression {}
}
