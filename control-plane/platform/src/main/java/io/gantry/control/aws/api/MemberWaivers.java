package io.gantry.control.aws.api;

import io.gantry.common.model.Wildcard;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.JsonAnswer;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Resources;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.aws.core.Waivers.WaivedMember;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Applies the operator's {@link Waivers} to the operations of one service. A handler never sees a waived member. It is
 * stored in a row beside its resource, and added to each structure of a reply that describes that resource, so that a
 * client's second plan is empty.
 */
final class MemberWaivers {
    private static final int MAX_ECHO_LENGTH = 8 << 10;
    private static final Pattern IDENTIFIER = Pattern.compile("(?i).*(arn|id|identifier|name)");

    private final RequestContexts contexts;
    private final String service;
    private final Map<String, UnaryOperator<JsonNode>> echoes;
    private final Function<String, RuntimeException> unsupported;

    MemberWaivers(
            RequestContexts contexts,
            String service,
            Map<String, UnaryOperator<JsonNode>> echoes,
            Function<String, RuntimeException> unsupported) {
        this.unsupported = unsupported;
        this.contexts = contexts;
        this.service = service;
        this.echoes = echoes;
    }

    SdkPojo serve(Operation<?> operation, Caller caller, SdkPojo request, UnaryOperator<SdkPojo> handler) {
        List<String> given = operation.waivable().stream()
                .filter(path -> RequestMembers.isSet(request, path))
                .toList();
        State local = contexts.node().replica().state();
        if (local.realm() == null
                || (given.isEmpty()
                        && !mayViolate(operation, local, caller, request)
                        && rows(local.in(contexts.regionOf(caller)), "")
                                .findAny()
                                .isEmpty())) {
            return handler.apply(request);
        }
        RequestContext context = contexts.writing(caller, contexts.regionOf(caller), null);
        State root;
        try {
            root = context.scope().root();
        } catch (AwsServiceException noQuorum) {
            if (!given.isEmpty() || mayViolate(operation, local, caller, request)) {
                throw noQuorum;
            }
            // Amazon's agent tries again only after the error that the service itself gives.
            return handler.apply(request);
        }
        List<String> waived = given.stream()
                .filter(path -> Waivers.has(root, operation.waiverOf(path)))
                .toList();
        var added = new TreeMap<String, String>();
        validatePreconditions(operation, context.scope(), request).forEach(waiver -> added.put(waiver, "{}"));
        SdkPojo stripped = request;
        for (String path : waived) {
            added.put(operation.waiverOf(path), echo(request, path));
            stripped = ModelEdits.without(stripped, path);
        }
        // A deleted resource can no longer be found by its name.
        String named = named(operation, context, request);
        SdkPojo reply;
        try {
            reply = handler.apply(stripped);
        } catch (AwsServiceException error) {
            throw withAdvice(
                    error,
                    operation,
                    given.stream().filter(path -> !waived.contains(path)).toList());
        }
        reply = reply instanceof JsonAnswer written ? written.model() : reply;
        if (operation.level() == Operation.Level.WRITE) {
            named = named.endsWith("*") ? created(operation, context.scope(), named, reply) : named;
            store(context, operation, request, named, added);
        }
        State state = context.state();
        String subject = named;
        return ModelEdits.everywhere(reply, structure -> echoed(state, structure, subject));
    }

    /** Uses this node's state, so that the usual request needs no read barrier. */
    private boolean mayViolate(Operation<?> operation, State local, Caller caller, SdkPojo request) {
        if (operation.preconditions().isEmpty()) {
            return false;
        }
        AccountRegion region = contexts.regionOf(caller);
        var scope = new Scope(local, local.in(region), region, "", "");
        return operation.preconditions().stream()
                .anyMatch(each -> each.violation().apply(scope, request) != null);
    }

    /** Returns the service's waivers that the request relies on. A rejection names all that it lacks. */
    private List<String> validatePreconditions(Operation<?> operation, Scope scope, SdkPojo request) {
        List<Precondition> violated = operation.preconditions().stream()
                .filter(each -> each.violation().apply(scope, request) != null)
                .toList();
        for (Precondition each : violated) {
            if (!Waivers.has(scope.root(), each.waiver())) {
                Map<String, String> missing = operation.missingWaivers(scope, request);
                RuntimeException error = unsupported.apply(each.path());
                throw error instanceof AwsServiceException typed
                        ? withMessage(
                                typed,
                                String.join(" ", missing.values())
                                        + ' '
                                        + Waivers.advice(String.join(" ", missing.keySet())))
                        : error;
            }
        }
        return violated.stream()
                .map(Precondition::waiver)
                .filter(name -> name.startsWith(service + ':'))
                .toList();
    }

    private String echo(SdkPojo request, String path) {
        String echo = echoes.getOrDefault(path, json -> ModelEdits.only(json, path))
                .apply(ModelEdits.json(request))
                .toString();
        ErrorType.VALIDATION.unless(
                echo.length() <= MAX_ECHO_LENGTH, "The waived member %s is longer than 8 KiB.".formatted(path));
        return echo;
    }

    private static AwsServiceException withAdvice(
            AwsServiceException error, Operation<?> operation, List<String> paths) {
        var details = error.awsErrorDetails();
        String message = String.valueOf(details == null ? error.getMessage() : details.errorMessage());
        if (paths.stream().noneMatch(path -> message.contains(path.substring(path.lastIndexOf('.') + 1)))) {
            return error;
        }
        String text = message
                + (message.endsWith(".") ? " " : ". ")
                + Waivers.advice(paths.stream().map(operation::waiverOf).collect(Collectors.joining(" ")));
        return withMessage(error, text);
    }

    private static AwsServiceException withMessage(AwsServiceException error, String text) {
        var details = error.awsErrorDetails();
        return error.toBuilder()
                .message(text)
                .awsErrorDetails(
                        details == null
                                ? null
                                : details.toBuilder().errorMessage(text).build())
                .build();
    }

    /** The ARN of the request's resource; it ends with an asterisk if the request does not determine it. */
    private static String named(Operation<?> operation, RequestContext context, SdkPojo request) {
        String arn =
                operation.permissionsOf(context.scope(), request).getFirst().resource();
        // The permissions of a log group name its streams.
        return arn.replaceFirst(":log-stream:$", "");
    }

    /** Finds the ARN of a new resource in the reply. */
    private static String created(Operation<?> operation, Scope scope, String pattern, SdkPojo reply) {
        var found = new ArrayList<String>();
        Predicate<String> fits = Wildcard.STAR.compile(pattern);
        RequestMembers.forEachText(reply, (member, text) -> {
            if (IDENTIFIER.matcher(member).matches()) {
                operation.resources().stream()
                        .limit(1)
                        .filter(type -> type.find(scope, text) != null)
                        .forEach(type -> found.add(arnOf(type, scope, text)));
                if (operation.resources().isEmpty() && text.startsWith("arn:") && fits.test(text)) {
                    found.add(text);
                }
            }
        });
        return found.isEmpty() ? pattern : found.getFirst();
    }

    private static <M> String arnOf(ApiResource<M> type, Scope scope, String name) {
        return type.arn(scope, type.get(scope, name));
    }

    private void store(
            RequestContext context, Operation<?> operation, SdkPojo request, String arn, Map<String, String> added) {
        Resources<WaivedMember> members = context.resources(Waivers.MEMBERS);
        boolean ends = operation.deletes(arn) || operation.creates();
        for (Resource<WaivedMember> row : rows(context.state(), arn).toList()) {
            WaivedMember old = row.model();
            String head = old.waiver().split("[:.]", -1)[1];
            Object value = RequestMembers.valueOf(request, head);
            if (old.arn().equals(arn)
                    && !added.containsKey(old.waiver())
                    && (ends || (value != null && !(value instanceof SdkAutoConstructList)))) {
                var _ = context.log().commit(Waivers.MEMBERS.deletion(row.id()));
            }
        }
        added.forEach((waiver, echo) -> {
            String id = prefix(arn) + arn + ' ' + waiver;
            var member = new WaivedMember(waiver, arn, echo);
            members.put(() -> {
                Resource<WaivedMember> old = members.find(id);
                return old == null ? Resource.of(id, member) : old.withModel(member);
            });
        });
    }

    /** Adds the members of the request's resource, and of any that the structure identifies. */
    private SdkPojo echoed(State state, SdkPojo structure, String named) {
        List<String> own = structure.sdkFields().stream()
                .filter(field -> IDENTIFIER.matcher(field.memberName()).matches())
                .flatMap(field -> field.getValueOrDefault(structure) instanceof String text && !text.isEmpty()
                        ? Stream.of(text)
                        : Stream.empty())
                .toList();
        // A name is ambiguous, so the ARN that ends with it takes its place.
        Stream<String> unambiguous = own.stream()
                .filter(name -> own.stream()
                        .noneMatch(other -> other.startsWith("arn:") && !other.equals(name) && other.endsWith(name)));
        SdkPojo result = structure;
        for (String name :
                Stream.concat(Stream.of(named), unambiguous).distinct().toList()) {
            for (Resource<WaivedMember> row : rows(state, name).toList()) {
                JsonNode echo = JsonMapper.shared().readTree(row.model().echo());
                if (row.model().arn().endsWith(name)
                        && structure.sdkFields().stream().anyMatch(field -> echo.has(field.memberName()))) {
                    result = merged(result, echo);
                }
            }
        }
        return result;
    }

    private static SdkPojo merged(SdkPojo structure, JsonNode echo) {
        try {
            return ModelEdits.merged(structure, echo);
        } catch (WireException otherType) {
            // The structure has a member of the same name that means something else.
            return structure;
        }
    }

    /** The rows that may belong to an ARN, id or name; for an empty one, all of the service. */
    private Stream<Resource<WaivedMember>> rows(State state, String name) {
        return Waivers.MEMBERS.list(state, name.isEmpty() ? service + ' ' : prefix(name));
    }

    /** An ARN, an id and a name of one resource have the same last part. */
    private String prefix(String name) {
        return service + ' ' + name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf(':')) + 1) + ' ';
    }
}
