package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.Story.Call;
import io.gantry.control.services.ecs.api.Story.Chapter;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.ObjectNode;

/** A request with a client token acts once, whichever operation it is. */
class ClientTokensTest {

    static Stream<Chapter> requests() {
        return Story.chapters().stream().filter(each -> each.call().request().has("clientToken"));
    }

    @Test
    void thereIsOneForEachOperationWithSuchTokens() {
        assertThat(requests().map(Chapter::operation).collect(Collectors.toSet()))
                .containsAll(new Office()
                        .api.api().operations().stream()
                                .filter(each ->
                                        MemberPath.request(each).members().containsKey("clientToken"))
                                .toList());
    }

    @ParameterizedTest
    @MethodSource("requests")
    void theSameRequestIsAnsweredAgain(Chapter chapter) {
        Office office = chapter.office();
        String first = Story.text(Story.send(office, chapter.call()));
        ClusterState before = office.log.ecs();
        HttpReply again = Story.send(office, chapter.call());
        assertThat(Story.text(again)).isEqualTo(first);
        assertThat(Rows.changed(before, office.log.ecs())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void theSameTokenForSomethingElseIsRefused(Chapter chapter) {
        Office office = chapter.office();
        Story.send(office, chapter.call());
        ObjectNode other = chapter.call().request().deepCopy();
        other.remove("tags");
        HttpReply reply = Story.send(office, new Call(chapter.operation(), other));
        assertThat(reply.status()).as(Story.text(reply)).isEqualTo(400);
    }
}
