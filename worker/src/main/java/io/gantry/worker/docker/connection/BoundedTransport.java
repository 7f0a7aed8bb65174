package io.gantry.worker.docker.connection;

import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.gantry.common.check.Check;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fails every call that the container engine does not answer in time, also after it has accepted the connection. Unix
 * sockets have no timeouts in Java, so each call runs on its own thread.
 *
 * <p>A proxy, because the library's class of requests carries an annotation that is not on the class path, and code
 * that names it does not compile without a warning.
 */
public final class BoundedTransport implements InvocationHandler {
    public static final String TIMEOUT = "DockerTimeoutError";

    private final DockerHttpClient engine;
    private final BiFunction<String, String, CallLimit> limits;
    private final Consumer<Response> observer;

    private BoundedTransport(
            DockerHttpClient engine, BiFunction<String, String, CallLimit> limits, Consumer<Response> observer) {
        this.observer = observer;
        this.engine = engine;
        this.limits = limits;
    }

    /** With limits by method and path; {@code observer} sees every response. */
    static DockerHttpClient around(
            DockerHttpClient engine, BiFunction<String, String, CallLimit> limits, Consumer<Response> observer) {
        return (DockerHttpClient) Proxy.newProxyInstance(
                DockerHttpClient.class.getClassLoader(),
                new Class<?>[] {DockerHttpClient.class},
                new BoundedTransport(engine, limits, observer));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (!method.getName().equals("execute") || arguments == null) {
            return call(method, engine, arguments);
        }
        Class<?> request = method.getParameterTypes()[0];
        String verb = (String) call(request.getMethod("method"), arguments[0], null);
        String path = (String) call(request.getMethod("path"), arguments[0], null);
        CallLimit limit = limits.apply(String.valueOf(verb), String.valueOf(path));
        Response response = execute(() -> (Response) call(method, engine, arguments), limit);
        observer.accept(response);
        return response;
    }

    private static @Nullable Object call(Method method, Object target, Object @Nullable [] arguments) throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failure) {
            throw failure.getCause() instanceof Exception own ? own : failure;
        }
    }

    private static Response execute(Callable<@Nullable Response> request, CallLimit limit) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        Thread call = Thread.ofVirtual().name("engine-call").start(() -> call(request, limit.streams(), answer));
        try {
            return answer.get(limit.limit().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            NamedFailureException timeout = timeout(limit);
            if (!answer.completeExceptionally(timeout)) {
                return answer.join();
            }
            // Closes the connection.
            call.interrupt();
            throw timeout;
        } catch (ExecutionException failure) {
            throw unwrap(failure);
        } catch (InterruptedException interrupted) {
            call.interrupt();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the engine was asked", interrupted);
        }
    }

    private static void call(
            Callable<@Nullable Response> request, boolean streams, CompletableFuture<Response> answer) {
        try {
            Response response = Check.present(request.call(), "answer of the engine");
            Response whole = streams ? response : BufferedResponse.of(response);
            if (!answer.complete(whole)) {
                whole.close();
            }
        } catch (Exception failure) {
            answer.completeExceptionally(failure);
        }
    }

    private static NamedFailureException timeout(CallLimit limit) {
        return new NamedFailureException(
                TIMEOUT,
                "Could not transition to %s; timed out after waiting %s"
                        .formatted(limit.transition(), CallLimit.text(limit.limit())));
    }

    private static RuntimeException unwrap(ExecutionException failure) {
        return switch (failure.getCause()) {
            case RuntimeException unchecked -> unchecked;
            case IOException checked -> new UncheckedIOException(checked);
            case null, default -> new IllegalStateException(failure);
        };
    }

    /** An answer that has arrived to the end. */
    private static final class BufferedResponse implements Response {
        private final int status;
        private final Map<String, List<String>> headers;
        private final byte[] content;

        private BufferedResponse(int status, Map<String, List<String>> headers, byte[] content) {
            this.status = status;
            this.headers = headers;
            this.content = content;
        }

        static BufferedResponse of(Response response) throws IOException {
            try (response) {
                InputStream body = response.getBody();
                byte[] content = body == null ? new byte[0] : body.readAllBytes();
                int status = DockerErrors.normalizeStatus(response.getStatusCode(), content);
                return new BufferedResponse(status, response.getHeaders(), content);
            }
        }

        @Override
        public int getStatusCode() {
            return status;
        }

        @Override
        public Map<String, List<String>> getHeaders() {
            return headers;
        }

        @Override
        public InputStream getBody() {
            return new ByteArrayInputStream(content);
        }

        @Override
        public void close() {
            // Nothing is open any more.
        }
    }
}
