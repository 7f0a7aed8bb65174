package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.model.Arn;
import io.gantry.common.model.SecretReference;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.Secret;

/** Tells an agent which secrets to fetch. A payload has references, never values. */
final class SecretPayloads {
    private SecretPayloads() {}

    /** The secrets of a container; plain names are looked up in {@code region}. */
    static List<AcsContainer.Secret> of(ContainerDefinition container, String region) {
        LogConfiguration logging = container.logConfiguration();
        List<Secret> options = logging == null ? List.of() : logging.secretOptions();
        return Stream.concat(
                        container.secrets().stream().map(each -> of(each, "CONTAINER", region)),
                        options.stream().map(each -> of(each, "LOG_DRIVER", region)))
                .toList();
    }

    private static AcsContainer.Secret of(Secret secret, String target, String region) {
        Arn arn = Arn.parse(secret.valueFrom());
        return new AcsContainer.Secret(
                secret.name(),
                secret.valueFrom(),
                null,
                "ENVIRONMENT_VARIABLE",
                arn == null ? region : arn.region(),
                SecretReference.parse(secret.valueFrom()) == null ? "ssm" : "asm",
                target);
    }
}
