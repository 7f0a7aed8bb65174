package io.gantry.control.services.lambda;

import static io.gantry.control.services.lambda.TestFunctions.function;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.lambda.core.LambdaState;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;
import software.amazon.awssdk.services.lambda.model.InvalidRequestContentException;

final class LambdaTest {
    private final TestNode node = new TestNode();
    private final LambdaClient lambda = node.client(LambdaClient.builder());
    private final String role = TestFunctions.role(node, "lambda");

    @Test
    void aVersionKeepsItsSettingsWhileAnAliasNamesIt() {
        lambda.createFunction(function("f", role)
                .andThen(r -> r.publish(true).environment(e -> e.variables(Map.of("KEY", "hunter2")))));
        assertThat(lambda.publishVersion(r -> r.functionName("f")).version()).isEqualTo("1");
        lambda.createAlias(r -> r.functionName("f").name("live").functionVersion("1"));
        assertThat(lambda.updateFunctionConfiguration(r -> r.functionName("f").environment(_ -> {}))
                        .environment())
                .isNull();
        assertThat(lambda.getFunctionConfiguration(r -> r.functionName("123456789012:function:f:live"))
                        .environment()
                        .variables())
                .containsEntry("KEY", "hunter2");
        assertThatThrownBy(() -> lambda.deleteFunction(r -> r.functionName("f:1")))
                .hasMessageContaining("[live]");
        assertThat(lambda.publishVersion(r -> r.functionName("f")).version()).isEqualTo("2");
    }

    @Test
    void eachRejectionNamesItsCause() {
        Map<String, Consumer<CreateFunctionRequest.Builder>> cases = Map.of(
                "Could not unzip",
                r -> r.code(c -> c.zipFile(SdkBytes.fromUtf8String("text"))),
                "'..'",
                r -> r.code(c -> c.zipFile(TestFunctions.zip("a/../../b"))),
                "NoSuchBucket",
                r -> r.code(c -> c.s3Bucket("missing").s3Key("k")),
                "cannot be assumed",
                r -> r.role(TestFunctions.role(node, "ecs")),
                "go1.x",
                r -> r.runtime("go1.x"),
                "AWS_REGION",
                r -> r.environment(e -> e.variables(Map.of("AWS_REGION", "x"))),
                "Layers",
                r -> r.layers("arn:aws:lambda:us-east-1:123456789012:layer:l:1"));
        cases.forEach((cause, change) -> assertThatThrownBy(
                        () -> lambda.createFunction(function("f", role).andThen(change)))
                .hasMessageContaining(cause)
                .hasMessageContaining("400"));
        lambda.createFunction(function("f", role));
        assertThatThrownBy(() -> lambda.invoke(r -> r.functionName("f").payload(SdkBytes.fromUtf8String("{"))))
                .isInstanceOf(InvalidRequestContentException.class);
        assertThatThrownBy(() -> lambda.invoke(r -> r.functionName("f"))).hasMessageContaining("No worker");
        assertThatThrownBy(() ->
                        lambda.createFunctionUrlConfig(r -> r.functionName("f").authType("NONE")))
                .hasMessageContaining("function URLs");
    }

    @Test
    void aRuntimeThatOnlyTheModelListsIsAccepted() {
        assertThat(lambda.createFunction(function("g", role).andThen(r -> r.runtime("python3.15")))
                        .runtimeAsString())
                .isEqualTo("python3.15");
    }

    @Test
    void anEventThatNeverRunsExpires() {
        lambda.createFunction(function("f", role));
        lambda.putFunctionEventInvokeConfig(r -> r.functionName("f").maximumEventAgeInSeconds(60));
        lambda.invoke(r -> r.functionName("f").invocationType("Event"));
        node.time.advance(Duration.ofSeconds(50));
        assertThat(LambdaState.EVENTS.list(node.log.state(), "")).hasSize(1);
        node.time.advance(Duration.ofSeconds(50));
        assertThat(LambdaState.EVENTS.list(node.log.state(), "")).isEmpty();
    }
}
