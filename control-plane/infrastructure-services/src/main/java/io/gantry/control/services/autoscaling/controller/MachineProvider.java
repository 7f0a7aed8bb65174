package io.gantry.control.services.autoscaling.controller;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.autoscaling.core.Machine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Starts and stops machines. Calls do not block, and may be repeated for the same machine. */
public interface MachineProvider {
    /** The provider of an installation that has none. */
    MachineProvider NONE = new MachineProvider() {
        @Override
        public int maxMachines() {
            return 0;
        }

        @Override
        public CompletableFuture<?> launch(
                AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data) {
            return CompletableFuture.failedFuture(new IllegalStateException(MISSING));
        }

        @Override
        public CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine) {
            return CompletableFuture.failedFuture(new IllegalStateException(MISSING));
        }
    };

    String MISSING = "The installation has no machine provider; its operator can set machine-provider.";

    /** The limit for all accounts and regions together. */
    int maxMachines();

    /** How long a launched machine may take to register. */
    default Duration joinTimeout() {
        return Duration.ofMinutes(10);
    }

    CompletableFuture<?> launch(AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data);

    CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine);
}
