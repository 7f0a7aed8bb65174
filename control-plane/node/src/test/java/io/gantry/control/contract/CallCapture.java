package io.gantry.control.contract;

import static net.bytebuddy.matcher.ElementMatchers.isSubTypeOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import java.lang.reflect.InvocationHandler;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.InvocationHandlerAdapter;
import net.bytebuddy.implementation.MethodCall;
import net.bytebuddy.implementation.SuperMethodCall;
import org.junit.platform.commons.support.ReflectionSupport;
import software.amazon.awssdk.core.SdkRequest;

/** Runs examples up to their call, with a client that sends nothing. */
final class CallCapture<C> {
    private static final class Captured extends RuntimeException {
        final transient Call call;

        Captured(Call call) {
            super(null, null, false, false);
            this.call = call;
        }
    }

    private final C client;

    /** {@code onBuild} runs before a request's builder lambda. */
    CallCapture(Class<C> type, Runnable onBuild) {
        InvocationHandler handler = (_, method, arguments) -> {
            throw new Captured(new Call(
                    method,
                    (SdkRequest) arguments[0],
                    Stream.of(arguments).skip(1).toList()));
        };
        // EC2's client has too many methods for the JDK's Proxy.
        client = ReflectionSupport.newInstance(new ByteBuddy()
                .subclass(type)
                .method(takesArgument(0, Consumer.class))
                .intercept(MethodCall.run(onBuild).andThen(SuperMethodCall.INSTANCE))
                .method(takesArgument(0, isSubTypeOf(SdkRequest.class)))
                .intercept(InvocationHandlerAdapter.of(handler).withoutMethodCache())
                .make()
                .load(type.getClassLoader())
                .getLoaded());
    }

    Call of(Consumer<C> example) {
        try {
            example.accept(client);
        } catch (RuntimeException thrown) {
            // Reflection in an example wraps the exception.
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                if (cause instanceof Captured captured) {
                    // Copying fixes the client token, which the SDK would generate for each send.
                    return captured.call.mapTexts(text -> text);
                }
            }
            throw thrown;
        }
        throw new AssertionError("The example makes no call on its parameter.");
    }
}
