package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Checks that all paginated operations paginate in the same way. */
class ListingsTest {

    /** The requests that ask for a first page. */
    static Stream<RecordedCall> listings() {
        return RequestCorpus.recordings().stream()
                .filter(each -> each.call().request().has("maxResults"))
                .filter(each -> !each.call().request().has("nextToken"))
                .filter(each -> each.answer().contains("\"nextToken\""));
    }

    @Test
    void thereIsOneForEachOperationWithPages() {
        Stream<String> paged =
                new TreeSet<>(new ApiFixture().api.api().operations()).stream().filter(ListingsTest::hasPages);

        assertThat(listings().map(RecordedCall::operation).collect(Collectors.toSet()))
                .containsAll(paged.toList());
    }

    private static boolean hasPages(String operation) {
        return MemberPath.request(operation).members().containsKey("nextToken");
    }

    private static JsonNode answer(ApiFixture fixture, Call call) {
        HttpReply reply = RequestCorpus.send(fixture, call);
        assertThat(reply.status()).as("%s: %s", call, RequestCorpus.text(reply)).isEqualTo(200);
        return RequestCorpus.JSON.readTree(RequestCorpus.text(reply));
    }

    private static Call with(Call call, String member, Object value) {
        ObjectNode request = call.request().deepCopy();
        request.set(member, RequestCorpus.JSON.valueToTree(value));
        return new Call(call.operation(), request);
    }

    private static List<JsonNode> rows(JsonNode answer) {
        var rows = new ArrayList<JsonNode>();
        answer.properties().stream()
                .filter(each -> each.getValue().isArray() && !each.getKey().equals("failures"))
                .forEach(each -> each.getValue().forEach(rows::add));
        return rows;
    }

    @ParameterizedTest
    @MethodSource("listings")
    void thePagesTogetherAreTheWhole(RecordedCall recording) {
        ApiFixture fixture = recording.fixture();
        ObjectNode all = recording.call().request().deepCopy();
        all.remove("maxResults");
        List<JsonNode> whole = listed(fixture, new Call(recording.operation(), all));
        assertThat(whole).hasSizeGreaterThan(1);
        assertThat(listed(fixture, with(recording.call(), "maxResults", 1))).isEqualTo(whole);
    }

    private static List<JsonNode> listed(ApiFixture fixture, Call first) {
        var rows = new ArrayList<JsonNode>();
        for (Call next = first; ; ) {
            JsonNode answer = answer(fixture, next);
            rows.addAll(rows(answer));
            String token = answer.path("nextToken").asString("");
            if (token.isEmpty()) {
                return rows;
            }
            assertThat(rows).as("a list without end").hasSizeLessThan(100);
            next = with(next, "nextToken", token);
        }
    }

    @ParameterizedTest
    @MethodSource("listings")
    void tokensAreGoodForNothingElse(RecordedCall recording) {
        String token = RequestCorpus.JSON
                .readTree(recording.answer())
                .path("nextToken")
                .asString();
        refused(recording, with(recording.call(), "nextToken", "made-up"));
        refused(recording, with(recording.call(), "nextToken", token.substring(1)));
        RecordedCall other = listings()
                .filter(each -> !each.operation().equals(recording.operation()))
                .findFirst()
                .orElseThrow();
        refused(other, with(other.call(), "nextToken", token));
    }

    @ParameterizedTest
    @MethodSource("listings")
    void pagesHaveASizeWithinLimits(RecordedCall recording) {
        refused(recording, with(recording.call(), "maxResults", 0));
        refused(recording, with(recording.call(), "maxResults", -1));
        refused(recording, with(recording.call(), "maxResults", 101));
    }

    private static void refused(RecordedCall recording, Call call) {
        HttpReply reply = RequestCorpus.send(recording.fixture(), call);
        assertThat(reply.status()).as(call.toString()).isEqualTo(400);
        assertThat(RequestCorpus.text(reply)).contains("InvalidParameterException");
    }
}
