package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.PAGING;
import static io.gantry.control.services.codedeploy.api.DeployResources.APPLICATION;
import static io.gantry.control.services.codedeploy.core.DeployState.REVISIONS;

import io.gantry.common.wire.Hash;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeployState.RevisionRow;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.ApplicationRevisionSortBy;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationRevisionsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationRevisionsResponse;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.GenericRevisionInfo;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRevisionRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRevisionResponse;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationRevisionsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationRevisionsResponse;
import software.amazon.awssdk.services.codedeploy.model.ListStateFilterAction;
import software.amazon.awssdk.services.codedeploy.model.RawString;
import software.amazon.awssdk.services.codedeploy.model.RegisterApplicationRevisionRequest;
import software.amazon.awssdk.services.codedeploy.model.RevisionInfo;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocationType;
import software.amazon.awssdk.services.codedeploy.model.RevisionRequiredException;
import software.amazon.awssdk.services.codedeploy.model.SortOrder;

/** Serves the revisions of applications: AppSpecs, identified by their SHA-256. */
@SuppressWarnings("deprecation") // Clients still send revisions of the type String.
final class AppRevisions {
    /** A revision is deleted this long after it was last registered or deployed. */
    private static final Duration RETENTION = Duration.ofDays(90);

    private AppRevisions() {}

    static void declare(ServiceApi service) {
        service.writeVoid(RegisterApplicationRevisionRequest.class, AppRevisions::add)
                .on(APPLICATION)
                .storesWebhooks(request -> AppSpec.hooksIn(request.revision()))
                .rejectsInHandler("revision.s3Location", "revision.gitHubLocation");
        service.read(GetApplicationRevisionRequest.class, AppRevisions::get).on(APPLICATION);
        service.read(BatchGetApplicationRevisionsRequest.class, AppRevisions::batchGet)
                .on(APPLICATION);
        service.read(ListApplicationRevisionsRequest.class, AppRevisions::list)
                .on(APPLICATION)
                .withoutEffect("s3KeyPrefix");
    }

    private static void add(RequestContext context, RegisterApplicationRevisionRequest request) {
        AppSpec.of(request.revision());
        String application =
                Applications.get(context, request.applicationName()).id();
        register(context, application, request.revision(), request.description(), false);
    }

    static CodeDeployException required() {
        return (CodeDeployException) RevisionRequiredException.builder()
                .message("A revision of the type AppSpecContent or String is required.")
                .build();
    }

    private static RawString given(@Nullable RevisionLocation revision) {
        if (revision != null && revision.appSpecContent() != null) {
            return RawString.builder()
                    .content(revision.appSpecContent().content())
                    .sha256(revision.appSpecContent().sha256())
                    .build();
        }
        if (revision == null || revision.string() == null) {
            throw required();
        }
        return revision.string();
    }

    /** The text of a revision, validated against its SHA-256; null if it has only the SHA-256. */
    static @Nullable String content(@Nullable RevisionLocation revision) {
        RawString given = given(revision);
        if (given.content() != null && given.sha256() != null && !given.sha256().equalsIgnoreCase(sha256(given))) {
            throw AppSpec.invalid("The sha256 is not that of the content.");
        }
        return given.content();
    }

    private static String sha256(RawString given) {
        return given.content() == null
                ? String.valueOf(given.sha256()).toLowerCase(Locale.ROOT)
                : HexFormat.of().formatHex(Hash.digest(given.content().getBytes(StandardCharsets.UTF_8)));
    }

    /** A revision with its SHA-256 and without its content, as deployments and lists show it. */
    static RevisionLocation summary(RevisionLocation revision) {
        return location(revision, null);
    }

    private static RevisionLocation location(RevisionLocation revision, @Nullable String content) {
        String sha256 = sha256(given(revision));
        return revision.appSpecContent() != null
                ? RevisionLocation.builder()
                        .revisionType(RevisionLocationType.APP_SPEC_CONTENT)
                        .appSpecContent(a -> a.sha256(sha256).content(content))
                        .build()
                : RevisionLocation.builder()
                        .revisionType(RevisionLocationType.STRING)
                        .string(s -> s.sha256(sha256).content(content))
                        .build();
    }

    private static String id(String applicationId, @Nullable RevisionLocation revision) {
        return applicationId + '/' + sha256(given(revision));
    }

    /** The revision itself or, if it has only a SHA-256, the registered one. */
    static RevisionLocation resolve(View view, String applicationId, RevisionLocation revision) {
        if (content(revision) != null) {
            return revision;
        }
        Resource<RevisionRow> row = REVISIONS.find(view, id(applicationId, revision));
        if (row == null) {
            throw AwsErrors.of(REVISIONS.notFound(applicationId));
        }
        return row.model().location();
    }

    private static GetApplicationRevisionResponse get(RequestContext context, GetApplicationRevisionRequest request) {
        String application =
                Applications.get(context, request.applicationName()).id();
        RevisionRow row = context.resources(REVISIONS)
                .get(id(application, request.revision()))
                .model();
        return GetApplicationRevisionResponse.builder()
                .applicationName(request.applicationName())
                .revision(row.location())
                .revisionInfo(row.info())
                .build();
    }

    static void register(
            RequestContext context,
            String applicationId,
            RevisionLocation revision,
            @Nullable String description,
            boolean used) {
        String id = id(applicationId, revision);
        Instant now = DeployRequests.now(context);
        context.resources(REVISIONS).put(() -> {
            Resource<RevisionRow> old = REVISIONS.find(context.state(), id);
            GenericRevisionInfo known = old == null
                    ? GenericRevisionInfo.builder().registerTime(now).build()
                    : old.model().info();
            GenericRevisionInfo.Builder info =
                    known.toBuilder().description(description == null ? known.description() : description);
            if (used) {
                info.firstUsedTime(Objects.requireNonNullElse(known.firstUsedTime(), now))
                        .lastUsedTime(now);
            }
            var row = new RevisionRow(location(revision, content(revision)), info.build());
            return (old == null ? Resource.of(id, row) : old.withModel(row))
                    .expiringAt(now.plus(RETENTION).toEpochMilli());
        });
    }

    private static BatchGetApplicationRevisionsResponse batchGet(
            RequestContext context, BatchGetApplicationRevisionsRequest request) {
        String application =
                Applications.get(context, request.applicationName()).id();
        return BatchGetApplicationRevisionsResponse.builder()
                .applicationName(request.applicationName())
                .revisions(DeployRequests.found(
                                request.revisions(), each -> REVISIONS.find(context.state(), id(application, each)))
                        .map(Resource::model)
                        .map(row -> RevisionInfo.builder()
                                .revisionLocation(row.location())
                                .genericRevisionInfo(row.info())
                                .build())
                        .toList())
                .build();
    }

    private static ListApplicationRevisionsResponse list(
            RequestContext context, ListApplicationRevisionsRequest request) {
        String application =
                Applications.get(context, request.applicationName()).id();
        Set<String> deployed = DeployState.GROUPS
                .list(context.state(), application)
                .flatMap(group -> DeployState.lastSuccessful(context.state(), group.id()).stream())
                .flatMap(info -> Stream.ofNullable(info.revision()))
                .map(revision -> id(application, revision))
                .collect(Collectors.toSet());
        ListStateFilterAction excluded = request.deployed();
        var page = PAGING.page(
                request,
                REVISIONS
                        .list(context.state(), application)
                        .filter(row ->
                                request.s3Bucket() == null && excluded != excludingAction(deployed.contains(row.id()))),
                row -> String.format(
                        Locale.ROOT, "%019d %s", sortTime(row.model().info(), request.sortBy()), row.id()),
                request.sortOrder() == SortOrder.DESCENDING ? Comparator.reverseOrder() : Comparator.naturalOrder());
        return ListApplicationRevisionsResponse.builder()
                .revisions(page.rows().stream()
                        .map(row -> summary(row.model().location()))
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static ListStateFilterAction excludingAction(boolean deployed) {
        return deployed ? ListStateFilterAction.EXCLUDE : ListStateFilterAction.INCLUDE;
    }

    private static long sortTime(GenericRevisionInfo info, @Nullable ApplicationRevisionSortBy order) {
        Instant time = switch (order) {
            case FIRST_USED_TIME -> info.firstUsedTime();
            case LAST_USED_TIME -> info.lastUsedTime();
            case null, default -> info.registerTime();
        };
        return time == null ? 0 : time.toEpochMilli();
    }
}
