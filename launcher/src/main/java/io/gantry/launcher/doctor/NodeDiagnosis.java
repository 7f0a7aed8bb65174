package io.gantry.launcher.doctor;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.doctor.Diagnosis;
import io.gantry.launcher.client.ApiClient;
import org.jspecify.annotations.Nullable;

/** Asks the nodes for the findings that they have collected. */
public final class NodeDiagnosis {
    private NodeDiagnosis() {}

    /** Makes a call; {@code machine} is a node's id, or null for all that the call covers. */
    public static Diagnosis ask(ApiClient api, String call, @Nullable String machine) {
        var request = AcsJson.mapper().createObjectNode();
        if (machine != null) {
            request.put("machine", machine);
        }
        return AcsJson.mapper().treeToValue(api.operate(call, request), Diagnosis.class);
    }
}
