package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.ObjectNode;

/** A request with a client token acts once, whichever operation it is. */
class ClientTokensTest {

    static Stream<RecordedCall> requests() {
        return RequestCorpus.recordings().stream()
                .filter(each -> each.call().request().has("clientToken"));
    }

    @Test
    void thereIsOneForEachOperationWithSuchTokens() {
        assertThat(requests().map(RecordedCall::operation).collect(Collectors.toSet()))
                .containsAll(new ApiFixture()
                        .api.api().operations().stream()
                                .filter(each ->
                                        MemberPath.request(each).members().containsKey("clientToken"))
                                .toList());
    }

    @ParameterizedTest
    @MethodSource("requests")
    void theSameRequestIsAnsweredAgain(RecordedCall recording) {
        ApiFixture fixture = recording.fixture();
        String first = RequestCorpus.text(RequestCorpus.send(fixture, recording.call()));
        ClusterState before = fixture.log.ecs();
        HttpReply again = RequestCorpus.send(fixture, recording.call());
        assertThat(RequestCorpus.text(again)).isEqualTo(first);
        assertThat(ChangedTables.changed(before, fixture.log.ecs())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void theSameTokenForSomethingElseIsRefused(RecordedCall recording) {
        ApiFixture fixture = recording.fixture();
        RequestCorpus.send(fixture, recording.call());
        ObjectNode other = recording.call().request().deepCopy();
        other.remove("tags");
        HttpReply reply = RequestCorpus.send(fixture, new Call(recording.operation(), other));
        assertThat(reply.status()).as(RequestCorpus.text(reply)).isEqualTo(400);
    }
}
