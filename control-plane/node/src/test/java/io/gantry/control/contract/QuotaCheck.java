package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Quotas;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import java.util.Map;
import java.util.stream.IntStream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Checks the error for one instance more than a quota allows. */
final class QuotaCheck {
    private QuotaCheck() {}

    static void run(ServiceContract<?> contract, ResourceContract<?> resource) {
        contract.findings.check("quota", resource.type, () -> {
            assertThat(resource.quotaCode).as("the resource's quota()").isNotNull();
            contract.sandbox.reset();
            int allowed = resource.quotaName == null ? resource.quotaMax : 1;
            IntStream.range(0, allowed).forEach(resource::get);
            if (resource.quotaName != null) {
                State state = contract.node().log.state();
                assertThat(Quotas.exists(resource.quotaName))
                        .as("a quota %s exists", resource.quotaName)
                        .isTrue();
                int rows =
                        state.get(Schema.installed().table(resource.quotaName)).size();
                contract.node()
                        .submit(new Command.SetPolicy(state.policy().withQuotas(Map.of(resource.quotaName, rows))));
            }
            var error = assertThrows(AwsServiceException.class, () -> resource.get(allowed));
            assertThat(error.awsErrorDetails().errorCode())
                    .as(error.getMessage())
                    .isEqualTo(resource.quotaCode);
        });
    }
}
