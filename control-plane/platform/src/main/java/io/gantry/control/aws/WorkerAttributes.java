package io.gantry.control.aws;

import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;

/** Tells the services below ECS what the workers can do. */
public interface WorkerAttributes {
    /**
     * The attributes of each worker that is neither deregistered nor lost. An account and region without any has those
     * of the home one, which holds the Fargate pool.
     */
    List<Map<String, String>> of(State root, State region);
}
