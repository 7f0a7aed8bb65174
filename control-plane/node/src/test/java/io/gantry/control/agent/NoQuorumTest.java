package io.gantry.control.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.config.ControlPlaneConfig.Auth;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Agents try again for an hour if they are told that it is the server's fault; else they end. */
@Tag("not-quick")
class NoQuorumTest {
    @ParameterizedTest
    @EnumSource(Auth.class)
    void aNodeWithoutQuorumSaysThatItIsAtFault(Auth auth, @TempDir Path directory) throws IOException {
        try (ControlNode node = ControlNode.abandoned(directory, auth);
                var agent =
                        new RecordedAgent(node, "demo", new AgentSigning(ControlNode.ACCESS_KEY, ControlNode.SECRET))) {
            HttpResponse<String> answer = agent.register();
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(503);
            assertThat(answer.body()).contains("ServerException\"");

            RawHttp.Answer refusal = RawHttp.send(node.url, agent.signedUpgrade(), "");
            assertThat(refusal.status()).isEqualTo(503);
            assertThat(refusal.body()).contains("\"type\":\"ServerException\"");
        }
    }
}
