package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import java.time.Duration;

/** Something that happens to an installation. */
public sealed interface Incident {

    /** When, from the beginning of the forecast. */
    Duration at();

    /** What happens, in a few words. */
    String text();

    /** Complains if it cannot happen to an installation with this state. */
    default void check(ClusterState state) {}

    /** Machines lose their power, and never come back. */
    record Loss(Duration at, Machines machines) implements Incident {

        @Override
        public String text() {
            return machines + " fails";
        }

        @Override
        public void check(ClusterState state) {
            machines.check(state);
        }
    }

    /** Machines are drained, by UpdateContainerInstancesState. */
    record Drain(Duration at, Machines machines) implements Incident {

        @Override
        public String text() {
            return machines + " is drained";
        }

        @Override
        public void check(ClusterState state) {
            machines.check(state);
        }
    }

    /** The load of a service changes. At time zero it states the load in the snapshot. */
    record LoadChange(Duration at, Load load) implements Incident {

        @Override
        public String text() {
            return load.text();
        }

        @Override
        public void check(ClusterState state) {
            var _ = load.resolve(state);
        }
    }

    /** Somebody deploys. */
    record Deployment(Duration at, Change change) implements Incident {

        @Override
        public String text() {
            return change.name() + " is deployed";
        }
    }
}
