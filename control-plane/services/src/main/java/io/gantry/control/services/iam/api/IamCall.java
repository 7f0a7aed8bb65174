package io.gantry.control.services.iam.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.Pages.Page;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.AwsManagedPolicies;
import io.gantry.control.services.iam.core.Entity;
import io.gantry.control.services.iam.core.IamInstanceProfile;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.ManagedPolicy;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.IamResponse;

/** Reads, writes and pages the entities of the caller's account for one request. */
record IamCall(RequestContext context, SdkPojo request) {
    private static final String ID_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ID_CHARACTERS = 17;
    private static final int MAX_ATTEMPTS = 50;
    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 1_000;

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

    <M extends Entity> Resource<M> get(ResourceType<M> type, String name) {
        Resource<M> row = type.find(state(), IamState.idOf(name));
        if (row == null) {
            throw AwsErrors.of(type.notFound(name));
        }
        return row;
    }

    /** An AWS managed policy or one of the account. */
    Resource<ManagedPolicy> policy(String arn) {
        if (!arn.startsWith("arn:") || !arn.contains(":policy/")) {
            throw IamErrors.invalid("ARN %s is not valid.".formatted(arn));
        }
        Resource<ManagedPolicy> row = IamState.findPolicy(state(), account(), arn);
        if (row == null) {
            throw IamErrors.noSuchEntity(
                    "Policy %s does not exist or is not attachable.".formatted(arn));
        }
        return row;
    }

    /** A policy that the account may change. */
    Resource<ManagedPolicy> ownPolicy(String arn) {
        if (arn.startsWith(AwsManagedPolicies.ARN_PREFIX)) {
            throw AwsErrors.of(
                    403, "AccessDenied", "Cannot change a policy outside your own account: " + arn);
        }
        return policy(arn);
    }

    /** Stores a new entity with the request's tags. */
    <M extends Entity> Resource<M> create(ResourceType<M> type, M entity) {
        Resource<M> row = withReferences(Resource.of(IamState.idOf(entity.name()), entity));
        return context.resources(type).create(IamTags.plusRequested(this, row));
    }

    /** Changes the model of an entity; {@code change} runs again after a conflict. */
    <M extends Entity> Resource<M> update(
            ResourceType<M> type, String name, UnaryOperator<M> change) {
        return put(
                type,
                () -> {
                    Resource<M> row = get(type, name);
                    return row.withModel(change.apply(row.model()));
                });
    }

    /** As {@link io.gantry.control.aws.Resources#put}. */
    <M> Resource<M> put(ResourceType<M> type, Supplier<Resource<M>> next) {
        return context.resources(type).put(() -> withReferences(next.get()));
    }

    private static <M> Resource<M> withReferences(Resource<M> row) {
        return switch (row.model()) {
            case PolicyHolder<?> holder -> row.withReferences(holder.references());
            case IamInstanceProfile profile ->
                    row.withReferences(
                            profile.role() == null
                                    ? List.of()
                                    : List.of(IamState.ROLES.reference(profile.role())));
            default -> row;
        };
    }

    /**
     * Deletes a row, unless it changed after it was validated.
     *
     * @param validated reads the row and throws if it cannot be deleted; runs again after a
     *     conflict
     */
    <M> Resource<?> delete(ResourceType<M> type, Supplier<Resource<M>> validated) {
        Reply reply = context.earlierReply();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (reply instanceof ResourceCommands.Stored stored) {
                return stored.resource();
            }
            if (reply instanceof Reply.Rejected rejected
                    && !rejected.code().equals(ResourceType.VERSION_CONFLICT)) {
                throw AwsErrors.of(rejected);
            }
            Resource<M> row = validated.get();
            // The put compares the version.
            reply =
                    context.log()
                            .commit(
                                    Command.Atomic.of(
                                            List.of(
                                                    new ResourceCommands.PutResource(row),
                                                    type.deletion(row.id()))));
        }
        throw AwsErrors.unavailable("The entity is changing too often. Please try again.");
    }

    /** The entities of a type under a path, or all for null. */
    <M extends Entity> Stream<Resource<M>> under(
            ResourceType<M> type, @Nullable String pathPrefix) {
        return type.list(state(), "")
                .filter(row -> pathPrefix == null || row.model().path().startsWith(pathPrefix));
    }

    /** The request's {@code Marker} and {@code MaxItems}. */
    Pages pages() {
        return Pages.of(
                _ -> IamErrors.invalid("Invalid Marker."),
                DEFAULT_PAGE_SIZE,
                MAX_PAGE_SIZE,
                (Integer) Members.get(request, "MaxItems"),
                Members.text(request, "Marker"),
                List.of(request.getClass().getSimpleName()));
    }

    /** The requested page of rows, in the order of their unique keys. */
    <T, R> Page<R> page(Stream<T> rows, Function<T, String> key, Function<T, R> describe) {
        Pages pages = pages();
        String last = pages.last(text -> text);
        Page<T> page =
                pages.cut(
                        rows.filter(row -> last == null || key.apply(row).compareTo(last) > 0)
                                .sorted(Comparator.comparing(key)),
                        key);
        return new Page<>(page.rows().stream().map(describe).toList(), page.nextToken());
    }

    /** Builds a response with the {@code IsTruncated} and {@code Marker} of a page. */
    <B extends IamResponse.Builder & SdkPojo> SdkPojo paged(B response, Page<?> page) {
        Members.set(response, "IsTruncated", page.nextToken() != null);
        Members.set(response, "Marker", page.nextToken());
        return response.build();
    }

    /** The request's {@code Path}, or the default. */
    String path() {
        return Objects.requireNonNullElse(Members.text(request, "Path"), "/");
    }
}
