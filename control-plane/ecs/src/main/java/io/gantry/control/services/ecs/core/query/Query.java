package io.gantry.control.services.ecs.core.query;

import io.gantry.control.services.ecs.core.state.Worker;

/**
 * A parsed expression of the cluster query language. It is immutable, and evaluating it takes a bounded number of
 * steps, whatever its patterns are.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/cluster-query-language.html">Cluster query
 *     language</a>
 */
public final class Query {
    /** ECS's limit on the length of an expression, in characters. */
    public static final int MAX_LENGTH = 2_000;

    private final Expression expression;

    private Query(Expression expression) {
        this.expression = expression;
    }

    /**
     * Parses a query.
     *
     * @throws QueryException if it is none of this language
     */
    public static Query parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new QueryException("There can be at most 2000 characters; the first of too many is", MAX_LENGTH + 1);
        }
        return new Query(new Parser(text).whole());
    }

    /** Whether a container instance is among those meant, as it is now. */
    public boolean matches(Worker worker) {
        return expression.matches(worker);
    }

    /** The query in canonical form. */
    @Override
    public String toString() {
        return expression.text();
    }
}
