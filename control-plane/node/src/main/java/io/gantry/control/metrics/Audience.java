package io.gantry.control.metrics;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.Map;
import java.util.TreeMap;

/** Decides whose workloads the pages for Prometheus show. */
public enum Audience {
    /** The pages need no token, so they show only the installation's home account. */
    ANONYMOUS,
    /** The pages need the status token, and show all accounts. */
    OPERATOR;

    public static Audience of(String statusToken) {
        return statusToken.isEmpty() ? ANONYMOUS : OPERATOR;
    }

    Map<AccountRegion, ClusterState> visible(State root) {
        var visible = new TreeMap<AccountRegion, ClusterState>();
        InstallationIdentity home = root.realm();
        ClusterState.of(root).everywhere().forEach(state -> {
            InstallationIdentity realm = state.realm();
            if (home != null
                    && realm != null
                    && (this == OPERATOR
                            || realm.home().account().equals(home.home().account()))) {
                visible.put(realm.home(), state);
            }
        });
        return visible;
    }
}
