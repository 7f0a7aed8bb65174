package io.gantry.control.aws;

import io.gantry.common.wire.Api;
import io.gantry.control.kernel.leader.Controller;
import java.util.List;

/** What one AWS service runs on a node. Its state is declared separately, in the schema. */
public interface ServiceModule {
    /** The operations. APIs of different modules with the same signing name are merged. */
    List<Api> apis();

    /** The permissions that each of the operations needs. */
    default Permissions permissions() {
        return new Permissions();
    }

    /** The controllers of the home account and region. */
    default List<Controller> controllers() {
        return List.of();
    }
}
