package io.gantry.control.aws.api;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestContexts;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Collects the declarations of one service. Handlers run on virtual threads and may block. */
public final class ServiceApi {
    /** The reads whose replies may describe a resource, rather than return its data. */
    private static final Pattern DESCRIBES =
            Pattern.compile("(Describe|List|Get(?!Item|LogEvents|MetricData|SecretValue|Parameter)).*");

    private final Api protocol;
    private final @Nullable RequestContexts contexts;
    private final Map<Class<?>, Operation<?>> operations = new LinkedHashMap<>();
    private final Map<ApiResource<?>, TagCalls<?>> tagCalls = new LinkedHashMap<>();
    private final Redaction redaction = new Redaction();
    private Function<String, ? extends RuntimeException> unsupported = unsupportedAs(ErrorType.VALIDATION);

    private final Map<String, UnaryOperator<JsonNode>> echoes = new HashMap<>();
    private @Nullable MemberWaivers waivers;

    private ServiceApi(Api protocol, @Nullable RequestContexts contexts) {
        this.protocol = protocol;
        this.contexts = contexts;
    }

    public static ServiceApi regional(NodeContext node, Api protocol) {
        return new ServiceApi(protocol, new RequestContexts(node, false)).withWaivers(node);
    }

    /** A service whose requests all use the caller's account in the home region. */
    public static ServiceApi global(NodeContext node, Api protocol) {
        return new ServiceApi(protocol, new RequestContexts(node, true));
    }

    /** A service that declares all its operations with {@link #serve}. */
    public static ServiceApi withoutContext(Api protocol) {
        return new ServiceApi(protocol, null);
    }

    /** Sets the error for a member that an operation {@linkplain Operation#rejects rejects}. */
    public ServiceApi rejectsWith(ErrorType error) {
        return rejectsWith(unsupportedAs(error));
    }

    /** The same with a function of the member's path. */
    public ServiceApi rejectsWith(Function<String, ? extends RuntimeException> error) {
        unsupported = error;
        return this;
    }

    private static Function<String, RuntimeException> unsupportedAs(ErrorType error) {
        return path -> error.apply("Gantry does not support the parameter " + path + '.');
    }

    /** Lets the operator waive rejected members, as in each {@link #regional} service. */
    public ServiceApi withWaivers(NodeContext node) {
        waivers = new MemberWaivers(
                new RequestContexts(node, false), actionPrefix(), echoes, path -> unsupported.apply(path));
        return this;
    }

    /** For a service whose rejected members are all about access or about the meaning of a write. */
    public ServiceApi withoutWaivers() {
        waivers = null;
        return this;
    }

    /**
     * For a waived member that replies show in another form than requests.
     *
     * @param echo derives the members of the reply from the whole request
     */
    public ServiceApi echoes(String path, Function<JsonNode, Map<String, ?>> echo) {
        echoes.put(path, request -> JsonMapper.shared().valueToTree(echo.apply(request)));
        return this;
    }

    boolean hasWaivers() {
        return waivers != null;
    }

    /** Hides members of a structure in the audit log, in all requests and responses. */
    public ServiceApi redacts(Class<? extends SdkPojo> structure, String... members) {
        Stream.of(members).forEach(member -> redaction.add(structure, member));
        return this;
    }

    /** Declares an operation that commits nothing. */
    public <Q extends SdkPojo> Operation<Q> read(
            Class<Q> type, BiFunction<RequestContext, Q, ? extends SdkPojo> handler) {
        RequestContexts open = Check.present(contexts, type);
        return serve(type, Operation.Level.READ, (caller, request) -> handler.apply(open.reading(caller), request));
    }

    /** Declares an operation that takes effect once, however often an SDK retries it. */
    public <Q extends SdkPojo> Operation<Q> write(
            Class<Q> type, BiFunction<RequestContext, Q, ? extends SdkPojo> handler) {
        RequestContexts open = Check.present(contexts, type);
        var operation = new Operation<>(this, type, Operation.Level.WRITE);
        protocol.on(
                type,
                declare(operation, (caller, request) -> handler.apply(operation.open(open, caller, request), request)));
        return operation;
    }

    /** Declares a {@link #write} whose response has no members. */
    public <Q extends SdkPojo> Operation<Q> writeVoid(Class<Q> type, BiConsumer<RequestContext, Q> handler) {
        return write(type, (context, request) -> {
            handler.accept(context, request);
            return SdkModels.response(type, Map.of());
        });
    }

    /** Declares an operation whose handler needs no {@link RequestContext}, or opens its own. */
    public <Q extends SdkPojo> Operation<Q> serve(
            Class<Q> type, Operation.Level level, BiFunction<Caller, Q, ? extends SdkPojo> handler) {
        var operation = new Operation<>(this, type, level);
        protocol.on(type, declare(operation, handler));
        return operation;
    }

    /** Declares a write that needs no signature. Its handler must authenticate the request. */
    public <Q extends SdkPojo> Operation<Q> serveUnsigned(
            Class<Q> type, BiFunction<Caller, Q, ? extends SdkPojo> handler) {
        var operation = new Operation<>(this, type, Operation.Level.WRITE);
        protocol.open(type, declare(operation, handler));
        return operation.authorizedByHandler();
    }

    private <Q extends SdkPojo> BiFunction<Caller, Q, SdkPojo> declare(
            Operation<Q> operation, BiFunction<Caller, Q, ? extends SdkPojo> handler) {
        operations.put(operation.type(), operation);
        BiFunction<Caller, Q, SdkPojo> validated = (caller, request) -> {
            operation.validate(request);
            return handler.apply(caller, request);
        };
        boolean describes = DESCRIBES.matcher(operation.name()).matches();
        return (caller, request) -> waivers == null || !(describes || operation.level() == Operation.Level.WRITE)
                ? validated.apply(caller, request)
                : waivers.serve(
                        operation,
                        caller,
                        request,
                        given -> validated.apply(caller, operation.type().cast(given)));
    }

    /** Declares and serves the operations that add, remove and list the tags of plain resources. */
    public List<Operation<?>> tagOperations(
            Class<? extends SdkPojo> tag,
            Class<? extends SdkPojo> untag,
            Class<? extends SdkPojo> list,
            ApiResource<?>... resources) {
        var handlers = new TagHandlers(List.of(resources));
        taggedWith(tag, untag, resources);
        return List.of(
                handlers.on(writeVoid(tag, handlers::tag)),
                handlers.on(writeVoid(untag, handlers::untag)),
                handlers.on(read(list, handlers::list)));
    }

    /** Names the operations that tag resources, where the service declares those itself. */
    public void taggedWith(Class<? extends SdkPojo> tag, Class<? extends SdkPojo> untag, ApiResource<?>... resources) {
        Stream.of(resources).forEach(resource -> taggedWith(TagCalls.of(resource, tag, untag, Map.of())));
    }

    /** The same for requests of an irregular form. */
    public void taggedWith(TagCalls<?> calls) {
        tagCalls.put(calls.resource(), calls);
    }

    public Api protocol() {
        return protocol;
    }

    public Collection<Operation<?>> operations() {
        return operations.values();
    }

    public Collection<TagCalls<?>> tagCalls() {
        return tagCalls.values();
    }

    Redaction redaction() {
        return redaction;
    }

    Function<String, ? extends RuntimeException> unsupported() {
        return unsupported;
    }

    /** Most actions are named after the signing name. */
    String actionPrefix() {
        return switch (protocol.signingName()) {
            case "monitoring" -> "cloudwatch";
            case "tagging" -> "tag";
            default -> protocol.signingName();
        };
    }
}
