package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import io.gantry.control.services.ecs.api.instance.AgentModel;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.AccessDeniedException;
import software.amazon.awssdk.services.ecs.model.ClientException;
import software.amazon.awssdk.services.ecs.model.ClusterNotFoundException;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.ServerException;
import tools.jackson.databind.node.ObjectNode;

/** Every error that the model documents for an operation is met, or cannot happen here. */
class ErrorsTest {

    /** Seen for all operations alike: here, and for invalid requests in {@link BreachesTest}. */
    private static final Set<Class<?>> COMMON = Set.of(
            AccessDeniedException.class,
            ServerException.class,
            ClusterNotFoundException.class,
            ClientException.class,
            InvalidParameterException.class);

    /** Their answer is the same whatever the state is. */
    private static final Set<String> STATELESS = Set.of("DiscoverPollEndpoint", "SubmitAttachmentStateChanges");

    private static Set<String> operations() {
        return new TreeSet<>(new ApiFixture().api.api().operations());
    }

    /** One valid request of each operation. */
    static Stream<RecordedCall> requests() {
        return operations().stream()
                .map(operation -> RequestCorpus.recordings().stream()
                        .filter(each -> each.operation().equals(operation))
                        .findFirst()
                        .orElseThrow());
    }

    /** The errors that the SDK's client declares, which come from the model. */
    private static Stream<Class<?>> documented(String operation) {
        String name = operation.substring(0, 1).toLowerCase(Locale.ROOT) + operation.substring(1);
        return Arrays.stream(EcsClient.class.getMethods())
                .filter(method -> method.getName().equals(name))
                .flatMap(method -> Arrays.stream(method.getExceptionTypes()))
                .filter(type -> EcsException.class.isAssignableFrom(type))
                .filter(type -> type != EcsException.class);
    }

    @Test
    void theSdkTellsWhichErrorsThereAre() {
        assertThat(documented("CreateCluster")).contains(InvalidParameterException.class, ServerException.class);
    }

    /** {@code mistakes.json} makes it happen, or {@code errors.txt} says who does or why not. */
    @Test
    void eachDocumentedErrorOfItsOwnIsMet() {
        Set<String> met = Stream.concat(RequestCorpus.recordings().stream(), RequestCorpus.invalidRequests().stream())
                .map(each -> each.operation() + '.' + each.error())
                .collect(Collectors.toSet());
        var notes = new CoverageNotes("errors.txt");
        var missing = new TreeSet<String>();
        for (String operation : operations()) {
            documented(operation)
                    .filter(type -> !COMMON.contains(type))
                    .map(Class::getSimpleName)
                    .filter(type -> !met.contains(operation + '.' + type))
                    .filter(type -> notes.of(operation + '.' + type) == null)
                    .filter(type -> notes.of(type) == null)
                    .forEach(type -> missing.add(operation + '.' + type));
        }
        assertThat(missing).isEmpty();
        assertThat(notes.unused()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void withoutQuorumTheServerIsToBlame(RecordedCall recording) {
        if (STATELESS.contains(recording.operation())) {
            return;
        }
        ApiFixture fixture = recording.fixture();
        fixture.log.setAvailable(false);
        HttpReply reply = RequestCorpus.send(fixture, recording.call());
        assertThat(reply.status()).isEqualTo(503);
        assertThat(RequestCorpus.text(reply)).contains("ServerException");
    }

    @ParameterizedTest
    @MethodSource("requests")
    void anUnknownClusterIsNamedAsSuch(RecordedCall recording) {
        boolean known = documented(recording.operation()).anyMatch(ClusterNotFoundException.class::equals);
        String request = recording.call().request().toString();
        String other = request.replaceAll("([\"/])demo([\"/])", "$1nowhere$2");
        if (!known || other.equals(request) || recording.operation().startsWith("Submit")) {
            return;
        }
        var call = new Call(recording.operation(), (ObjectNode) RequestCorpus.JSON.readTree(other));
        HttpReply reply = RequestCorpus.send(recording.fixture(), call);
        assertThat(RequestCorpus.text(reply))
                .as(other)
                .containsAnyOf("ClusterNotFoundException", "\"reason\":\"MISSING\"");
    }

    @ParameterizedTest
    @MethodSource("requests")
    void tasksMayDoNothingWithTheirRoles(RecordedCall recording) {
        if (recording.operation().endsWith("TaskProtection")) {
            return;
        }
        String task = ApiFixture.ARN + "task/demo/" + "0a".repeat(16);
        var role = new AssumedRole("arn:aws:iam::123456789012:role/app", task, true);
        var caller = new Identity("ASIA", "us-east-1", "ecs", role);
        var node = new TestNode();
        var rules = Modules.authorization(
                node.context,
                new ApiCatalog(List.of(
                        node.logic.ecs(), new SessionApi(node.logic.ecs().context(), null))));
        SdkPojo request = recording.operation().equals("RegisterContainerInstance")
                ? AgentModel.RegisterContainerInstanceRequest.builder()
                : RequestCorpus.model(recording.call());
        assertThatThrownBy(() -> rules.check(new Caller(caller, _ -> null), "ecs", recording.operation(), request))
                .isInstanceOf(WireException.class)
                .hasMessageContaining("is not authorized to perform: ecs:");
    }
}
