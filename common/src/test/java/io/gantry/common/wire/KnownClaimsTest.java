package io.gantry.common.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class KnownClaimsTest {
    private static final String BEGINNING = "AWS4-HMAC-SHA256 Credential=AKID/20260101/us-east-1/ecs/aws4_request,"
            + " SignedHeaders=host;x-amz-date, Signature=";
    private static final Map<String, String> FIRST = Map.of(
            "authorization", BEGINNING + "a".repeat(64),
            "x-amz-date", "20260101T000000Z",
            "x-amz-security-token", "first");

    private final KnownClaims claims = new KnownClaims();

    @Test
    void aClientThatAsksAgainHasItsOwnTimeTokenAndSignature() {
        Claim first = claims.of(request(FIRST));
        Claim second = claims.of(
                request(Map.of("authorization", BEGINNING + "b".repeat(64), "x-amz-date", "20260101T120000Z")));

        assertThat(second.headers()).isSameAs(first.headers());
        assertThat(second.time()).isEqualTo("20260101T120000Z");
        assertThat(second.token()).isNull();
        assertThat(second.signature()).isEqualTo("b".repeat(64));
    }

    @Test
    void whatWasAskedBeforeNeverChangesWhatARequestClaims() {
        var random = new SplittableRandom(1);
        List<String> names = FIRST.keySet().stream().sorted().toList();
        List<String> pieces = List.of("", "1", "b", "G", " ", ",", "=", "/", ";", ", Signature=");
        for (int i = 0; i < 10_000; i++) {
            String name = names.get(random.nextInt(names.size()));
            var value = new StringBuilder(FIRST.getOrDefault(name, ""));
            int at = random.nextInt(value.length());
            value.replace(at, at + random.nextInt(2), pieces.get(random.nextInt(pieces.size())));
            var headers = new HashMap<>(FIRST);
            headers.put(name, value.toString());

            assertThat(outcome(claims::of, headers)).as("%s", headers).isEqualTo(outcome(Claim::of, headers));
        }
    }

    private static Object outcome(Function<HttpRequest, Claim> reader, Map<String, String> headers) {
        try {
            return reader.apply(request(headers));
        } catch (WireException refused) {
            return refused.kind() + ": " + refused.text();
        }
    }

    private static HttpRequest request(Map<String, String> headers) {
        return new HttpRequest("POST", "/", null, headers::get, new byte[0]);
    }
}
