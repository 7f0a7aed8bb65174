package io.gantry.control.services.engines.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.RowIds;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** One type of resource of RDS or ElastiCache. Names are not case-sensitive. */
public final class RowKind<M> {
    public static final ErrorType INVALID = new ErrorType("InvalidParameterValue");
    public static final ErrorType COMBINATION = new ErrorType("InvalidParameterCombination");
    public static final Paging PAGING = new Paging(100, INVALID);

    /** The errors of a type. */
    public record Errors(ErrorType notFound, String duplicate, String invalidState, String quota) {
        /** The usual codes, such as {@code DBClusterNotFoundFault} with the suffix {@code Fault}. */
        public static Errors of(String noun, String suffix) {
            return new Errors(
                    new ErrorType(404, noun + "NotFound" + suffix),
                    noun + "AlreadyExists" + suffix,
                    "Invalid" + noun + "State" + suffix,
                    noun + "QuotaExceeded" + suffix);
        }

        public Errors withQuota(String code) {
            return new Errors(notFound, duplicate, invalidState, code);
        }
    }

    private final ResourceType<M> rows;
    private final String noun;
    private final String nameMember;
    private final Errors errors;
    private final ApiResource<M> resource;

    /**
     * Declares a type.
     *
     * @param type as in its ARNs, such as {@code rds:subgrp}
     * @param noun as in the API's members, such as {@code DBSubnetGroup}
     */
    public RowKind(ResourceType<M> rows, String type, String noun, String nameMember, Errors errors) {
        this.rows = rows;
        this.noun = noun;
        this.nameMember = nameMember;
        this.errors = errors;
        String[] parts = type.split(":", 2);
        resource = ApiResource.of(rows, type, parts[1] + ':')
                .namedBy(nameMember)
                .normalizedBy(name -> name.toLowerCase(Locale.ROOT))
                .foundBy((scope, name) -> rows.find(scope.state(), RowIds.of(type, name)), RowIds::name)
                .listing(row -> row.id().startsWith(type + ':'))
                .notFound(name -> errors.notFound().apply(noun + ' ' + name + " not found."))
                .tags(new TagRules(parts[0] + ":AddTagsToResource", INVALID));
    }

    /** Adds the groups that exist without being created. */
    public RowKind<M> withDefaults(BiFunction<Scope, String, @Nullable M> defaults) {
        resource.foundBy(
                (scope, name) -> {
                    Resource<M> row = rows.find(scope.state(), id(name));
                    M model = row == null ? defaults.apply(scope, name) : null;
                    return model == null ? row : Resource.of(id(name), model);
                },
                RowIds::name);
        return this;
    }

    public ApiResource<M> resource() {
        return resource;
    }

    public String noun() {
        return noun;
    }

    public String id(String name) {
        return RowIds.of(resource.type(), name);
    }

    public ErrorType invalidState() {
        return new ErrorType(errors.invalidState());
    }

    /** The validated name of a new resource: a letter, then letters, digits and single hyphens. */
    public static String identifier(String member, String name, int maxLength) {
        INVALID.unless(
                name.length() <= maxLength && name.matches("[A-Za-z](-?[A-Za-z0-9])*"),
                "%s must have at most %d letters, digits and single hyphens, begin with a letter, and not end with a hyphen."
                        .formatted(member, maxLength));
        return name.toLowerCase(Locale.ROOT);
    }

    public String nameIn(SdkPojo request) {
        return RequestMembers.text(request, nameMember);
    }

    public String newName(SdkPojo request, int maxLength) {
        return identifier(nameMember, nameIn(request), maxLength);
    }

    public void requireAbsent(RequestContext context, String name) {
        new ErrorType(errors.duplicate())
                .unless(resource.find(context.scope(), name) == null, noun + ' ' + name + " already exists.");
    }

    /** Stores a new resource with the request's tags, after the commands that the function adds. */
    public Resource<M> create(RequestContext context, SdkPojo request, Function<List<Command>, Resource<M>> row) {
        return withOwnErrors(() -> context.resources(rows).putWith(commands -> {
            requireAbsent(context, nameIn(request));
            return row.apply(commands).plusTags(RequestMembers.tags(request));
        }));
    }

    public Resource<M> update(
            RequestContext context, SdkPojo request, BiFunction<Resource<M>, List<Command>, Resource<M>> change) {
        return withOwnErrors(() ->
                context.resources(rows).putWith(commands -> change.apply(resource.get(context, request), commands)));
    }

    /** Replaces the errors of the shared table. */
    public <T> T withOwnErrors(Supplier<T> write) {
        try {
            return write.get();
        } catch (AwsServiceException failure) {
            String message = failure.awsErrorDetails().errorMessage().replace(resource.type() + ':', "");
            throw switch (failure.awsErrorDetails().errorCode()) {
                case "ResourceInUseException" -> invalidState().apply(message);
                case "ResourceNotFoundException" -> errors.notFound().apply(message);
                case "QuotaExceeded" -> AwsErrors.of(errors.quota(), message);
                case EngineState.DUPLICATE -> AwsErrors.of(errors.duplicate(), message);
                default -> failure;
            };
        }
    }

    /** The members that name a resource in a response. */
    public Map<String, Object> identity(Scope scope, Resource<M> row) {
        String arn = resource.arn(scope, row);
        return new HashMap<>(Map.of(nameMember, RowIds.name(row), noun + "Arn", arn, "ARN", arn));
    }

    /** The response that has one resource. */
    public SdkPojo respond(SdkPojo request, Object view) {
        return SdkModels.response(request.getClass(), Map.of(noun, view));
    }

    /** The response that has the named resource, or a page of those that match. */
    public SdkPojo describe(
            RequestContext context, SdkPojo request, Predicate<Resource<M>> matches, Function<Resource<M>, ?> view) {
        Stream<Resource<M>> found =
                nameIn(request).isEmpty() ? resource.list(context.scope()) : Stream.of(resource.get(context, request));
        var page = PAGING.page(request, found.filter(matches));
        return page(request, noun + (noun.equals("OptionGroup") ? "sList" : "s"), page.map(view), page.nextToken());
    }

    public static SdkPojo page(SdkPojo request, String member, List<?> items, @Nullable String marker) {
        return SdkModels.response(
                request.getClass(), marker == null ? Map.of(member, items) : Map.of(member, items, "Marker", marker));
    }
}
