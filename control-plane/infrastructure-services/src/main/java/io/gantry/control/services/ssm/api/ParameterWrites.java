package io.gantry.control.services.ssm.api;

import static io.gantry.control.services.ssm.api.ParameterValidator.invalid;
import static io.gantry.control.services.ssm.api.Parameters.PARAMETER;
import static io.gantry.control.services.ssm.core.SsmState.PARAMETERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.api.CustomerKeys;
import io.gantry.control.services.kms.api.KeyMembers;
import io.gantry.control.services.ssm.core.StoredParameter;
import io.gantry.control.services.ssm.core.StoredParameter.Version;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ssm.model.DeleteParameterRequest;
import software.amazon.awssdk.services.ssm.model.DeleteParametersRequest;
import software.amazon.awssdk.services.ssm.model.DeleteParametersResponse;
import software.amazon.awssdk.services.ssm.model.LabelParameterVersionRequest;
import software.amazon.awssdk.services.ssm.model.LabelParameterVersionResponse;
import software.amazon.awssdk.services.ssm.model.ParameterTier;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;
import software.amazon.awssdk.services.ssm.model.PutParameterResponse;
import software.amazon.awssdk.services.ssm.model.UnlabelParameterVersionRequest;
import software.amazon.awssdk.services.ssm.model.UnlabelParameterVersionResponse;

/** Serves the operations that create, label and delete parameters. */
public record ParameterWrites(CustomerKeys keys) {
    private static final int MAX_LABELS_PER_VERSION = 10;

    public void declare(ServiceApi service) {
        KeyMembers.onlyExisting(service.write(PutParameterRequest.class, this::put), "KeyId")
                .creates(PARAMETER)
                .sensitive()
                .condition("ssm:Overwrite", request -> Boolean.TRUE.equals(request.overwrite()))
                .restricts("Policies", "an empty list");
        service.writeVoid(DeleteParameterRequest.class, ParameterWrites::delete).on(PARAMETER);
        service.write(DeleteParametersRequest.class, ParameterWrites::deleteAll).on(PARAMETER);
        service.write(LabelParameterVersionRequest.class, ParameterWrites::label)
                .on(PARAMETER);
        service.write(UnlabelParameterVersionRequest.class, ParameterWrites::unlabel)
                .on(PARAMETER);
    }

    static EncryptedResources<StoredParameter> values(RequestContext context) {
        return new EncryptedResources<>(context, PARAMETERS, "InvalidKeyId", "InvalidKeyId");
    }

    /** As in AWS, a write takes neither an ARN nor a selector. */
    static String idOf(String name) {
        return StoredParameter.idOf(name.strip());
    }

    private PutParameterResponse put(RequestContext context, PutParameterRequest request) {
        ParameterValidator.name(request.name().strip());
        if (request.policies() != null && !request.policies().matches("\\s*\\[\\s*+(\\{\\s*})?\\s*]\\s*")) {
            throw AwsErrors.of("InvalidPolicyTypeException", "Parameter policies are not supported.");
        }
        if (Boolean.TRUE.equals(request.overwrite()) && !request.tags().isEmpty()) {
            throw invalid("Tags and Overwrite cannot be used together. Use AddTagsToResource.");
        }
        Version stored = values(context)
                .put(idOf(request.name()), old -> change(context, request, old))
                .model()
                .latest();
        return PutParameterResponse.builder()
                .version(stored.number())
                .tier(stored.tier())
                .build();
    }

    private EncryptedResources.Change<StoredParameter> change(
            RequestContext context, PutParameterRequest request, @Nullable Resource<StoredParameter> old) {
        Resource<StoredParameter> row = next(context, request, old);
        Version version = row.model().latest();
        byte[] value = request.value().getBytes(UTF_8);
        if (version.customerKey() != null) {
            String action = version.tier().equals("Advanced") ? "kms:GenerateDataKey" : "kms:Encrypt";
            value = keys.encrypt(
                    context, action, version.customerKey(), value, Parameters.encryptionContext(context.scope(), row));
        }
        return new EncryptedResources.Change<>(row, Map.of(version.id(), value));
    }

    private Resource<StoredParameter> next(
            RequestContext context, PutParameterRequest request, @Nullable Resource<StoredParameter> row) {
        if (row == null) {
            List<Version> first = List.of(version(context, request, null));
            return Resource.of(
                            idOf(request.name()),
                            new StoredParameter(request.name().strip(), first, Map.of()))
                    .withTags(RequestMembers.tags(request));
        }
        if (!Boolean.TRUE.equals(request.overwrite())) {
            throw AwsErrors.of(
                    "ParameterAlreadyExists",
                    "The parameter already exists. Set Overwrite to true to replace its value.");
        }
        StoredParameter old = row.model();
        long oldest = old.versions().getFirst().number();
        if (old.versions().size() == StoredParameter.MAX_VERSIONS
                && !old.labelsOf(oldest).isEmpty()) {
            throw AwsErrors.of(
                    "ParameterMaxVersionLimitExceeded",
                    "The oldest version, %d, cannot be deleted because it has a label.".formatted(oldest));
        }
        return row.withModel(old.plus(version(context, request, old.latest())));
    }

    /** Attributes that the request omits are those of the previous version. */
    private Version version(RequestContext context, PutParameterRequest request, @Nullable Version old) {
        String type = either(request.typeAsString(), old, Version::type);
        if (type == null) {
            throw invalid("A parameter type is required when you create a parameter.");
        }
        boolean secure = type.equals("SecureString");
        if (!secure && request.keyId() != null) {
            throw invalid("KeyId is allowed for the type SecureString only.");
        }
        String keyId = requireNonNullElse(either(request.keyId(), old, Version::keyId), "alias/aws/ssm");
        boolean hadKey = old != null && old.customerKey() != null && keyId.equals(old.keyId());
        var version = new Version(
                old == null ? 1 : old.number() + 1,
                type,
                tier(request, old != null && old.tier().equals("Advanced")),
                requireNonNullElse(either(request.dataType(), old, Version::dataType), "text"),
                secure ? keyId : null,
                either(request.description(), old, Version::description),
                either(request.allowedPattern(), old, Version::allowedPattern),
                context.node().clock().nowMillis(),
                new Arn("iam", "", context.region().account(), "root").toString(),
                secure ? keys.resolve(context.scope(), keyId, hadKey) : null);
        ParameterValidator.value(request.value(), version);
        return version;
    }

    private static @Nullable String either(
            @Nullable String given, @Nullable Version old, Function<Version, @Nullable String> member) {
        return given != null || old == null ? given : member.apply(old);
    }

    private static String tier(PutParameterRequest request, boolean wasAdvanced) {
        ParameterTier tier = request.tier();
        if (wasAdvanced && tier == ParameterTier.STANDARD) {
            throw invalid("A parameter cannot change from the Advanced to the Standard tier.");
        }
        boolean large = request.value().getBytes(UTF_8).length > ParameterValidator.MAX_STANDARD_BYTES;
        return wasAdvanced || tier == ParameterTier.ADVANCED || (tier == ParameterTier.INTELLIGENT_TIERING && large)
                ? "Advanced"
                : "Standard";
    }

    private static void delete(RequestContext context, DeleteParameterRequest request) {
        values(context).delete(idOf(request.name()));
    }

    private static DeleteParametersResponse deleteAll(RequestContext context, DeleteParametersRequest request) {
        var deleted = new ArrayList<String>();
        var missing = new ArrayList<String>();
        for (String name : new LinkedHashSet<>(request.names())) {
            try {
                String part = Integer.toString(request.names().indexOf(name));
                values(context.part(part)).delete(idOf(name));
                deleted.add(name);
            } catch (AwsServiceException failure) {
                if (!failure.awsErrorDetails().errorCode().equals("ParameterNotFound")) {
                    throw failure;
                }
                missing.add(name);
            }
        }
        return DeleteParametersResponse.builder()
                .deletedParameters(deleted)
                .invalidParameters(missing)
                .build();
    }

    private static LabelParameterVersionResponse label(RequestContext context, LabelParameterVersionRequest request) {
        List<String> valid =
                request.labels().stream().filter(ParameterValidator::isLabel).toList();
        Long number = request.parameterVersion();
        StoredParameter stored = context.resources(PARAMETERS)
                .update(idOf(request.name()), row -> row.withModel(labelled(row.model(), number, valid)))
                .model();
        return LabelParameterVersionResponse.builder()
                .parameterVersion(versionNumber(stored, number))
                .invalidLabels(request.labels().stream()
                        .filter(each -> !valid.contains(each))
                        .toList())
                .build();
    }

    private static StoredParameter labelled(StoredParameter parameter, @Nullable Long number, List<String> added) {
        long version = versionNumber(parameter, number);
        var labels = new TreeMap<>(parameter.labels());
        added.forEach(label -> labels.put(label, version));
        StoredParameter next = parameter.withLabels(labels);
        if (next.labelsOf(version).size() > MAX_LABELS_PER_VERSION) {
            throw AwsErrors.of("ParameterVersionLabelLimitExceeded", "A parameter version can have at most 10 labels.");
        }
        return next;
    }

    private static UnlabelParameterVersionResponse unlabel(
            RequestContext context, UnlabelParameterVersionRequest request) {
        String id = idOf(request.name());
        // This write changes nothing. A retry gets its reply, and so learns which labels there
        // were.
        StoredParameter before = context.part("before")
                .resources(PARAMETERS)
                .update(id, row -> row)
                .model();
        long version = versionNumber(before, request.parameterVersion());
        context.resources(PARAMETERS).update(id, row -> {
            var labels = new TreeMap<>(row.model().labels());
            request.labels().forEach(label -> labels.remove(label, version));
            return row.withModel(row.model().withLabels(labels));
        });
        List<String> had = before.labelsOf(version);
        return UnlabelParameterVersionResponse.builder()
                .removedLabels(request.labels().stream().filter(had::contains).toList())
                .invalidLabels(request.labels().stream()
                        .filter(each -> !had.contains(each))
                        .toList())
                .build();
    }

    private static long versionNumber(StoredParameter parameter, @Nullable Long number) {
        Version version = number == null ? parameter.latest() : parameter.select(number.toString());
        if (version == null) {
            throw ParameterReads.versionNotFound(parameter, String.valueOf(number));
        }
        return version.number();
    }
}
