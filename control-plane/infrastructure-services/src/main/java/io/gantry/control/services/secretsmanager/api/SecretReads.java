package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID;
import static io.gantry.control.services.secretsmanager.api.Secrets.SECRET;
import static io.gantry.control.services.secretsmanager.api.Secrets.onSecret;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import io.gantry.control.services.secretsmanager.core.StoredSecret.Version;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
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
public record SecretReads(SecretValues values) {
    private static final Paging PAGING = new Paging(100, new ErrorType("InvalidNextTokenException"));

    public void declare(ServiceApi service) {
        onSecret(service.read(GetSecretValueRequest.class, this::get))
                .level(Operation.Level.RESTRICTED_READ)
                .readsSecretIf(_ -> true);
        onSecret(service.read(DescribeSecretRequest.class, SecretReads::describe));
        onSecret(service.read(ListSecretVersionIdsRequest.class, SecretReads::versions));
        onSecret(service.read(GetResourcePolicyRequest.class, SecretReads::policy))
                .rejects("PolicyName");
        service.read(ListSecretsRequest.class, SecretReads::list)
                .restricts("SortBy", "created-date, last-changed-date or name");
    }

    private SdkPojo get(RequestContext context, GetSecretValueRequest request) {
        Scope scope = context.scope();
        Resource<StoredSecret> row = Secrets.active(SECRET.get(scope, request.secretId()));
        Version version = select(row.model(), request.versionId(), request.versionStage());
        byte[] value = values.read(context, scope.state(), row, version);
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

    private static Version select(StoredSecret secret, @Nullable String id, @Nullable String stage) {
        String label = Objects.requireNonNullElse(stage, StoredSecret.CURRENT);
        String staged = secret.stages().get(label);
        Version version = secret.version(id == null ? staged : id);
        if (version == null) {
            throw Secrets.NOT_FOUND.apply("Secrets Manager can't find the specified secret value for "
                    + (id == null ? "staging label: " + label : "VersionId: " + id));
        }
        if (stage != null && !version.id().equals(staged)) {
            throw Secrets.INVALID_REQUEST.apply("VersionId and VersionStage name different versions.");
        }
        return version;
    }

    private static SdkPojo describe(RequestContext context, DescribeSecretRequest request) {
        SecretListEntry entry = SecretRotations.describe(context.state(), entry(SECRET.get(context, request)));
        return ModelCopy.into(DescribeSecretResponse.builder(), entry)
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
                .deletedDate(deletion == null ? null : Instant.ofEpochMilli(deletion.requestedAtMillis()))
                .tags(SdkTags.of(row.tags(), Tag::builder))
                .secretVersionsToStages(stages)
                .owningService(row.tags().get(StoredSecret.OWNER_TAG))
                .build();
    }

    private static SdkPojo list(RequestContext context, ListSecretsRequest request) {
        boolean deleted = Boolean.TRUE.equals(request.includePlannedDeletion());
        boolean descending = request.sortOrder() == SortOrderType.DESC;
        String sortBy = Objects.requireNonNullElse(request.sortByAsString(), "created-date");
        if (sortBy.equals("last-accessed-date")) {
            throw INVALID.apply("SortBy last-accessed-date is not supported: reads are not recorded.");
        }
        var rows = SECRET.list(context.scope())
                .filter(row -> deleted || row.model().deletion() == null)
                .filter(row -> SecretFilters.matches(row, request.filters()));
        Comparator<String> order = descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        var page = PAGING.page(request, rows, row -> sortKey(row, sortBy), order);
        return ListSecretsResponse.builder()
                .secretList(page.map(row -> SecretRotations.describe(context.state(), entry(row))))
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

    private static SdkPojo versions(RequestContext context, ListSecretVersionIdsRequest request) {
        Resource<StoredSecret> row = SECRET.get(context, request);
        StoredSecret secret = row.model();
        boolean deprecated = Boolean.TRUE.equals(request.includeDeprecated());
        var versions = secret.versions().stream()
                .filter(each -> deprecated || secret.stages().containsValue(each.id()));
        var page = PAGING.page(request, versions, each -> timeKey(each.createdAtMillis(), each.id()));
        return ListSecretVersionIdsResponse.builder()
                .arn(secret.arn())
                .name(row.id())
                .versions(page.map(version -> entry(secret, version)))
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

    private static SdkPojo policy(RequestContext context, GetResourcePolicyRequest request) {
        Resource<StoredSecret> row = SECRET.get(context, request);
        return GetResourcePolicyResponse.builder()
                .resourcePolicy(row.model().policy())
                .arn(row.model().arn())
                .name(row.id())
                .build();
    }
}
