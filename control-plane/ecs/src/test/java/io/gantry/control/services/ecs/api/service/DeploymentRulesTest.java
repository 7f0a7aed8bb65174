package io.gantry.control.services.ecs.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;

class DeploymentRulesTest {
    @Test
    void aStoredServiceWithBothPercentagesAt100CanStillBeUpdated() {
        DeploymentConfiguration stored = DeploymentRules.defaultConfiguration().toBuilder()
                .maximumPercent(100)
                .build();
        var repeated = DeploymentConfiguration.builder()
                .minimumHealthyPercent(100)
                .maximumPercent(100)
                .bakeTimeInMinutes(5);
        assertThat(DeploymentRules.merged(stored, null)).isEqualTo(stored);
        assertThat(DeploymentRules.merged(stored, repeated.build()).bakeTimeInMinutes())
                .isEqualTo(5);
    }
}
