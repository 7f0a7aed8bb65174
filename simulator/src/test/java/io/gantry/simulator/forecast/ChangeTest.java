package io.gantry.simulator.forecast;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

final class ChangeTest {
    private static final String JSON = "{\"service\": \"wëb\",\r\n\"desiredCount\": 2}";

    @Test
    void aByteOrderMarkTellsTheEncoding() {
        for (var charset : List.of(UTF_8, UTF_16LE)) {
            assertThat(Change.parse("a.json", ("\uFEFF" + JSON).getBytes(charset))
                            .request())
                    .isEqualTo(UpdateServiceRequest.builder()
                            .service("wëb")
                            .desiredCount(2)
                            .build());
        }
    }

    @Test
    void anotherEncodingIsNamed() {
        assertThatThrownBy(() -> Change.parse("a.json", JSON.getBytes(ISO_8859_1)))
                .hasMessageContaining("save it as UTF-8");
    }

    @Test
    void aMemberThatIsGivenTwiceIsRejected() {
        assertThatThrownBy(() -> Change.parse(
                        "a.json", JSON.replace("}", ", \"desiredCount\": 3}").getBytes(UTF_8)))
                .hasMessageContaining("desiredCount")
                .hasMessageContaining("line 2");
    }
}
