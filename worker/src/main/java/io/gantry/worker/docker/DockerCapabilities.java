package io.gantry.worker.docker;

import com.github.dockerjava.api.model.Info;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives the capability attributes from the container engine's info. */
final class DockerCapabilities {
    /** Besides json-file and none, which every engine has. */
    private static final Set<String> LOG_DRIVERS = Set.of("syslog", "journald", "fluentd", "gelf");

    private DockerCapabilities() {}

    static List<String> of(Info info) {
        List<String> names = new ArrayList<>(List.of(
                "com.amazonaws.ecs.capability.privileged-container",
                "com.amazonaws.ecs.capability.logging-driver.json-file",
                "com.amazonaws.ecs.capability.logging-driver.none",
                "ecs.capability.container-health-check",
                "ecs.capability.network.container-port-range",
                "ecs.capability.pid-ipc-namespace-sharing",
                "ecs.capability.private-registry-authentication.secretsmanager",
                "com.amazonaws.ecs.capability.ecr-auth",
                "ecs.capability.execution-role-ecr-pull"));

        plugins(info, "Log").stream()
                .filter(LOG_DRIVERS::contains)
                .forEach(name -> names.add("com.amazonaws.ecs.capability.logging-driver." + name));
        plugins(info, "Volume").forEach(name -> names.add("ecs.capability.docker-plugin." + name));
        for (int minor = 17; minor <= 32; minor++) {
            if (minor != 26 && minor != 27 && minor != 31) {
                names.add("com.amazonaws.ecs.capability.docker-remote-api.1." + minor);
            }
        }
        return names;
    }

    private static List<String> plugins(Info info, String kind) {
        Map<String, List<String>> all = info.getPlugins();
        List<String> names = all == null ? null : all.get(kind);
        return names == null ? List.of() : names;
    }
}
