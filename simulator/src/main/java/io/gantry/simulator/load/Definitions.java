package io.gantry.simulator.load;

import java.util.List;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;

/** Generates random task definitions, some of them faulty. */
final class Definitions {
    private static final String NEVER_HEALTHY = "bad_healthy-999999";
    private static final List<String> GOOD = List.of("app", "app_pull-30", "app_stubborn", "app_healthy-20", "other");
    private static final List<String> BAD =
            List.of("bad_missing", "bad_exit-1_after-5", "bad_after-90", "bad_sick-60", NEVER_HEALTHY);

    private Definitions() {}

    /** A service's definition, faulty one time in six. */
    static RegisterTaskDefinitionRequest any(String family, SplittableRandom random) {
        List<String> images = random.nextInt(6) == 0 ? BAD : GOOD;
        return of(family, images.get(random.nextInt(images.size())), random);
    }

    /** A healthy definition, for a service in an idle period. */
    static RegisterTaskDefinitionRequest steady(String family, SplittableRandom random) {
        return of(family, GOOD.getFirst(), random);
    }

    /** A definition whose tasks exit soon after they start. */
    static RegisterTaskDefinitionRequest crashing(String family, SplittableRandom random) {
        return of(family, "bad_exit-1_after-2", random);
    }

    /** A definition whose tasks exit on their own. */
    static RegisterTaskDefinitionRequest job(String family, SplittableRandom random) {
        String image = "job_after-%d_exit-%d".formatted(5 + random.nextInt(120), random.nextInt(2));
        return of(family, image, random);
    }

    private static RegisterTaskDefinitionRequest of(String family, String image, SplittableRandom random) {
        var container = ContainerDefinition.builder()
                .name("main")
                .image(image)
                .cpu(64 << random.nextInt(4))
                .memory(64 << random.nextInt(4));
        if (random.nextInt(3) == 0 || image.equals(NEVER_HEALTHY)) {
            container.healthCheck(HealthCheck.builder()
                    .command("CMD-SHELL", "true")
                    .interval(5)
                    .build());
        }
        boolean awsvpc = Subnets.usesAwsvpc(family);
        int port = random.nextInt(8) == 0 ? 8_000 + random.nextInt(4) : 0;
        if (port > 0 || random.nextBoolean() || !Balancers.of(family).isEmpty()) {
            container.portMappings(PortMapping.builder()
                    .containerPort(80)
                    .hostPort(awsvpc ? 80 : port)
                    .build());
        }
        return RegisterTaskDefinitionRequest.builder()
                .family(family)
                .networkMode(awsvpc ? NetworkMode.AWSVPC : null)
                .containerDefinitions(container.build())
                .build();
    }
}
