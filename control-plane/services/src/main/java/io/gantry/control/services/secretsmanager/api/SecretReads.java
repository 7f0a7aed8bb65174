package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.core.SecretsState.SECRETS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import io.gantry.control.services.secretsmanager.core.StoredSecret.Version;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.secretsmanager.model.DescribeSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DescribeSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.GetResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetResourcePolicyResponse;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretVersionIdsRequest;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretVersionIdsResponse;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretsRequest;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretsResponse;
import software.amazon.awssdk.services.secretsmanager.model.SecretListEntry;
import software.amazon.awssdk.services.secretsmanager.model.SecretVersionsListEntry;
import software.amazon.awssdk.services.secretsmanager.model.SortOrderType;
import software.amazon.awssdk.services.secretsmanager.model.Tag;

/** Serves the operations that read secrets. */
public final class SecretReads {
    private static final int MAX_PAGE = 100;

    private SecretReads() {}

    public static void serve(Operations operations) {
        operations
                .reads(GetSecretValueRequest.class, SecretReads::get)
                .reads(DescribeSecretRequest.class, SecretReads::describe)
                .reads(ListSecretsRequest.class, SecretReads::list)
                .reads(ListSecretVersionIdsRequest.class, SecretReads::versions)
                .reads(GetResourcePolicyRequest.class, SecretReads::policy);
    }

    private static GetSecretValueResponse get(
            RequestContext context, GetSecretValueRequest request) {
        Secrets secrets = Secrets.of(context);
        Resource<StoredSecret> row = Secrets.active(secrets.resolve(request.secretId()));
        Version version = select(row.model(), request.versionId(), request.versionStage());
        byte[] value = Secrets.values(context).decrypt(secrets.state(), row, version.id());
        return GetSecretValueResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(version.id())
                .versionStages(row.model().stagesOf(version.id()))
                .createdDate(Instant.ofEpochMilli(version.createdAtMillis()))
                .secretString(version.binary() ? null : new String(value, UTF_8))
                .secretBinary(version.binary() ? SdkBytes.fromByteArray(value) : null)
                .build();
    }

    private static Version select(
            StoredSecret secret, @Nullable String id, @Nullable String stage) {
        String label = Objects.requireNonNullElse(stage, StoredSecret.CURRENT);
        String staged = secret.stages().get(label);
        Version version = secret.version(id == null ? staged : id);
        if (version == null) {
            throw AwsErrors.of(
                    "ResourceNotFoundException",
                    "Secrets Manager can't find the specified secret value for "
                            + (id == null ? "staging label: " + label : "VersionId: " + id));
        }
        if (stage != null && !version.id().equals(staged)) {
            throw AwsErrors.of(
                    "InvalidRequestException",
                    "VersionId and VersionStage name different versions.");
        }
        return version;
    }

    private static DescribeSecretResponse describe(
            RequestContext context, DescribeSecretRequest request) {
        SecretListEntry entry = entry(Secrets.of(context).resolve(request.secretId()));
        return DescribeSecretResponse.builder()
                .arn(entry.arn())
                .name(entry.name())
                .description(entry.description())
                .kmsKeyId(entry.kmsKeyId())
                .createdDate(entry.createdDate())
                .lastChangedDate(entry.lastChangedDate())
                .deletedDate(entry.deletedDate())
                .tags(entry.tags())
                .versionIdsToStages(entry.secretVersionsToStages())
                .build();
    }

    private static SecretListEntry entry(Resource<StoredSecret> row) {
        StoredSecret secret = row.model();
        StoredSecret.Deletion deletion = secret.deletion();
        var stages = new TreeMap<String, List<String>>();
        secret.stages().values().forEach(id -> stages.put(id, secret.stagesOf(id)));
        return SecretListEntry.builder()
                .arn(secret.arn())
                .name(row.id())
                .description(secret.description())
                .kmsKeyId(secret.kmsKeyId())
                .createdDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .lastChangedDate(Instant.ofEpochMilli(secret.changedAtMillis()))
                .deletedDate(
                        deletion == null
                                ? null
                                : Instant.ofEpochMilli(deletion.requestedAtMillis()))
                .tags(SdkTags.of(row.tags(), Tag::builder))
                .secretVersionsToStages(stages)
                .build();
    }

    private static ListSecretsResponse list(RequestContext context, ListSecretsRequest request) {
        boolean deleted = Boolean.TRUE.equals(request.includePlannedDeletion());
        boolean descending = request.sortOrder() == SortOrderType.DESC;
        String sortBy = Objects.requireNonNullElse(request.sortByAsString(), "created-date");
        if (sortBy.equals("last-accessed-date")) {
            throw Secrets.invalid(
                    "SortBy last-accessed-date is not supported: reads are not recorded.");
        }
        Function<Resource<StoredSecret>, String> key = row -> sortKey(row, sortBy);
        var page =
                page(
                        pages(
                                request.maxResults(),
                                request.nextToken(),
                                List.of(request.filters(), deleted, descending, sortBy)),
                        context.resources(SECRETS)
                                .list("")
                                .filter(row -> deleted || row.model().deletion() == null)
                                .filter(row -> SecretFilters.matches(row, request.filters())),
                        key,
                        descending ? Comparator.reverseOrder() : Comparator.naturalOrder());
        return ListSecretsResponse.builder()
                .secretList(page.rows().stream().map(SecretReads::entry).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static String sortKey(Resource<StoredSecret> row, String sortBy) {
        return switch (sortBy) {
            case "name" -> row.id();
            case "last-changed-date" -> timeKey(row.model().changedAtMillis(), row.id());
            default -> timeKey(row.createdAtMillis(), row.id());
        };
    }

    private static String timeKey(long millis, String id) {
        return HexFormat.of().toHexDigits(millis) + id;
    }

    private static ListSecretVersionIdsResponse versions(
            RequestContext context, ListSecretVersionIdsRequest request) {
        Resource<StoredSecret> row = Secrets.of(context).resolve(request.secretId());
        StoredSecret secret = row.model();
        boolean deprecated = Boolean.TRUE.equals(request.includeDeprecated());
        var page =
                page(
                        pages(
                                request.maxResults(),
                                request.nextToken(),
                                List.of(row.id(), deprecated)),
                        secret.versions().stream()
                                .filter(
                                        each ->
                                                deprecated
                                                        || secret.stages()
                                                                .containsValue(each.id())),
                        version -> timeKey(version.createdAtMillis(), version.id()),
                        Comparator.naturalOrder());
        return ListSecretVersionIdsResponse.builder()
                .arn(secret.arn())
                .name(row.id())
                .versions(page.rows().stream().map(version -> entry(secret, version)).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static SecretVersionsListEntry entry(StoredSecret secret, Version version) {
        return SecretVersionsListEntry.builder()
                .versionId(version.id())
                .versionStages(secret.stagesOf(version.id()))
                .createdDate(Instant.ofEpochMilli(version.createdAtMillis()))
                .build();
    }

    private static Pages pages(@Nullable Integer size, @Nullable String token, List<?> filters) {
        return Pages.of(
                message -> AwsErrors.of("InvalidNextTokenException", message),
                MAX_PAGE,
                MAX_PAGE,
                size,
                token,
                filters);
    }

    private static <T> Pages.Page<T> page(
            Pages pages, Stream<T> rows, Function<T, String> key, Comparator<String> order) {
        String last = pages.last(text -> text);
        return pages.cut(
                rows.filter(row -> last == null || order.compare(key.apply(row), last) > 0)
                        .sorted(Comparator.comparing(key, order)),
                key);
    }

    private static GetResourcePolicyResponse policy(
            RequestContext context, GetResourcePolicyRequest request) {
        Resource<StoredSecret> row = Secrets.of(context).resolve(request.secretId());
        return GetResourcePolicyResponse.builder()
                .resourcePolicy(row.model().policy())
                .arn(row.model().arn())
                .name(row.id())
                .build();
    }
}
