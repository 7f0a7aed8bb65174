package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.PAGING;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages.Page;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.Entity;
import io.gantry.control.services.iam.core.IamInstanceProfile;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.services.iam.model.IamResponse;

/** Reads, writes and pages the entities of the caller's account for one request. */
record IamCall(RequestContext context, SdkPojo request) {
    private static final String ID_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ID_CHARACTERS = 17;
    private static final int MAX_ATTEMPTS = 50;

    String account() {
        return context.region().account();
    }

    State state() {
        return context.state();
    }

    long nowMillis() {
        return context.node().clock().nowMillis();
    }

    /** A unique id, such as {@code AROA…} for a role. */
    String newId(String prefix) {
        var id = new StringBuilder(prefix);
        for (int i = 0; i < ID_CHARACTERS; i++) {
            id.append(ID_ALPHABET.charAt(context.node().random().nextInt(ID_ALPHABET.length())));
        }
        return id.toString();
    }

    /** The resource of a type that the request names. */
    <M> Resource<M> get(ApiResource<M> resource) {
        return resource.get(context, request);
    }

    String text(String member) {
        return RequestMembers.text(request, member);
    }

    @Nullable String optional(String member) {
        return (String) RequestMembers.valueOf(request, member);
    }

    /** Stores a new entity with the request's tags. */
    <M extends Entity> Resource<M> create(ResourceType<M> type, M entity) {
        Resource<M> row = withReferences(Resource.of(IamState.idOf(entity.name()), entity));
        return context.resources(type).create(row.withTags(RequestMembers.tags(request)));
    }

    /** Changes the model of an entity; {@code change} runs again after a conflict. */
    <M> Resource<M> update(ApiResource<M> resource, UnaryOperator<M> change) {
        return resource.update(context, request, row -> withReferences(row.withModel(change.apply(row.model()))));
    }

    private static <M> Resource<M> withReferences(Resource<M> row) {
        return switch (row.model()) {
            case PolicyHolder<?> holder -> row.withReferences(holder.references());
            case IamInstanceProfile profile ->
                row.withReferences(
                        profile.role() == null ? List.of() : List.of(IamState.ROLES.reference(profile.role())));
            default -> row;
        };
    }

    /**
     * Deletes a row, unless it changed after it was validated.
     *
     * @param validated reads the row and throws if it cannot be deleted; runs again after a conflict
     */
    <M> Resource<?> delete(ResourceType<M> type, Supplier<Resource<M>> validated) {
        Reply reply = context.earlierReply();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (reply instanceof ResourceCommands.Stored stored) {
                return stored.resource();
            }
            if (reply instanceof Reply.Rejected rejected && !rejected.code().equals(ResourceType.VERSION_CONFLICT)) {
                throw AwsErrors.of(rejected);
            }
            Resource<M> row = validated.get();
            // The put compares the version.
            reply = context.log()
                    .commit(Command.Atomic.of(List.of(new ResourceCommands.PutResource(row), type.deletion(row.id()))));
        }
        throw AwsErrors.unavailable("The entity is changing too often. Please try again.");
    }

    /** The entities of a type under a path, or all for null. */
    <M extends Entity> Stream<Resource<M>> under(ResourceType<M> type, @Nullable String pathPrefix) {
        return type.list(state(), "")
                .filter(row -> pathPrefix == null || row.model().path().startsWith(pathPrefix));
    }

    /** The response whose only list holds the requested page, in the order of the unique keys. */
    <T> SdkPojo list(Stream<T> rows, Function<T, String> key, Function<T, ?> describe) {
        return list(PAGING.page(request, rows, key), describe);
    }

    /** The same for entities in the order of their ids. */
    <M> SdkPojo list(Stream<Resource<M>> rows, BiFunction<IamCall, Resource<M>, ?> describe) {
        return list(PAGING.page(request, rows), row -> describe.apply(this, row));
    }

    /** The same for a page. */
    <T> SdkPojo list(Page<T> page, Function<T, ?> describe) {
        var response = (SdkPojo) ((IamResponse) SdkModels.response(request.getClass(), Map.of())).toBuilder();
        response.sdkFields().stream()
                .filter(field -> field.containsTrait(ListTrait.class))
                .forEach(field -> field.set(response, page.map(describe)));
        return paged(response, page);
    }

    /** Builds a response with the {@code IsTruncated} and {@code Marker} of a page. */
    SdkPojo paged(SdkPojo builder, Page<?> page) {
        for (SdkField<?> field : builder.sdkFields()) {
            switch (field.memberName()) {
                case "IsTruncated" -> field.set(builder, page.nextToken() != null);
                case "Marker" -> field.set(builder, page.nextToken());
                default -> {}
            }
        }
        return ((IamResponse.Builder) builder).build();
    }

    /** The request's {@code Path}, or the default. */
    String path() {
        return Objects.requireNonNullElse(optional("Path"), "/");
    }
}
