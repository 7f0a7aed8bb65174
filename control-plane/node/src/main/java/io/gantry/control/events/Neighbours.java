package io.gantry.control.events;

import io.gantry.control.services.ecs.core.state.ClusterState;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The other nodes, which may have seen what this one has not. */
public interface Neighbours {

    /** There are none. */
    Neighbours NONE = _ -> List.of();

    /** Those that there are, as far as a state and this node know. */
    List<Neighbour> of(ClusterState state);

    /** One of them. */
    interface Neighbour {
        /**
         * What {@link EventCopies} of that node answers.
         *
         * @throws IOException if it does not answer
         */
        InputStream events(long after, long until) throws IOException;
    }
}
