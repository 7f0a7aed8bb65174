package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import java.time.Duration;

/** An event that a forecast applies to an installation. */
public sealed interface Incident {

    /** The time since the start of the forecast. */
    Duration at();

    /** A short description. */
    String text();

    /** Throws {@link InvalidForecastRequestException} if the incident does not apply to this state. */
    default void check(ClusterState state) {}

    /** Machines lose power permanently. */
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

    /** A request that deploys something is sent. */
    record Deployment(Duration at, Change change) implements Incident {

        @Override
        public String text() {
            return change.name() + " is deployed";
        }
    }
}
