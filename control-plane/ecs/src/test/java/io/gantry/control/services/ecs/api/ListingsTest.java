package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.Story.Call;
import io.gantry.control.services.ecs.api.Story.Chapter;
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
    static Stream<Chapter> listings() {
        return Story.chapters().stream()
                .filter(each -> each.call().request().has("maxResults"))
                .filter(each -> !each.call().request().has("nextToken"))
                .filter(each -> each.answer().contains("\"nextToken\""));
    }

    @Test
    void thereIsOneForEachOperationWithPages() {
        Stream<String> paged =
                new TreeSet<>(new Office().api.api().operations()).stream().filter(ListingsTest::hasPages);

        assertThat(listings().map(Chapter::operation).collect(Collectors.toSet()))
                .containsAll(paged.toList());
    }

    private static boolean hasPages(String operation) {
        return MemberPath.request(operation).members().containsKey("nextToken");
    }

    private static JsonNode answer(Office office, Call call) {
        HttpReply reply = Story.send(office, call);
        assertThat(reply.status()).as("%s: %s", call, Story.text(reply)).isEqualTo(200);
        return Story.JSON.readTree(Story.text(reply));
    }

    private static Call with(Call call, String member, Object value) {
        ObjectNode request = call.request().deepCopy();
        request.set(member, Story.JSON.valueToTree(value));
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
    void thePagesTogetherAreTheWhole(Chapter chapter) {
        Office office = chapter.office();
        ObjectNode all = chapter.call().request().deepCopy();
        all.remove("maxResults");
        List<JsonNode> whole = listed(office, new Call(chapter.operation(), all));
        assertThat(whole).hasSizeGreaterThan(1);
        assertThat(listed(office, with(chapter.call(), "maxResults", 1))).isEqualTo(whole);
    }

    private static List<JsonNode> listed(Office office, Call first) {
        var rows = new ArrayList<JsonNode>();
        for (Call next = first; ; ) {
            JsonNode answer = answer(office, next);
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
    void tokensAreGoodForNothingElse(Chapter chapter) {
        String token = Story.JSON.readTree(chapter.answer()).path("nextToken").asString();
        refused(chapter, with(chapter.call(), "nextToken", "made-up"));
        refused(chapter, with(chapter.call(), "nextToken", token.substring(1)));
        Chapter other = listings()
                .filter(each -> !each.operation().equals(chapter.operation()))
                .findFirst()
                .orElseThrow();
        refused(other, with(other.call(), "nextToken", token));
    }

    @ParameterizedTest
    @MethodSource("listings")
    void pagesHaveASizeWithinLimits(Chapter chapter) {
        refused(chapter, with(chapter.call(), "maxResults", 0));
        refused(chapter, with(chapter.call(), "maxResults", -1));
        refused(chapter, with(chapter.call(), "maxResults", 101));
    }

    private static void refused(Chapter chapter, Call call) {
        HttpReply reply = Story.send(chapter.office(), call);
        assertThat(reply.status()).as(call.toString()).isEqualTo(400);
        assertThat(Story.text(reply)).contains("InvalidParameterException");
    }
}
