package io.gantry.simulator.load;

import io.gantry.simulator.check.AnswersAgree;
import io.gantry.simulator.check.PromisesAreKept;
import io.gantry.simulator.node.World;
import java.util.function.Consumer;

/**
 * The context that all users of a run share.
 *
 * @param cluster that all of them work with
 * @param trace receives a line for each call
 */
record UserContext(
        World world, String cluster, PromisesAreKept promises, AnswersAgree answers, Consumer<String> trace) {}
