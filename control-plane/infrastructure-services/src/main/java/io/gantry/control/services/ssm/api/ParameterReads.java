package io.gantry.control.services.ssm.api;

import static io.gantry.control.services.ssm.api.Parameters.PARAMETER;
import static io.gantry.control.services.ssm.core.SsmState.PARAMETERS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.api.CustomerKeys;
import io.gantry.control.services.ssm.core.StoredParameter;
import io.gantry.control.services.ssm.core.StoredParameter.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ssm.model.DescribeParametersRequest;
import software.amazon.awssdk.services.ssm.model.DescribeParametersResponse;
import software.amazon.awssdk.services.ssm.model.GetParameterHistoryRequest;
import software.amazon.awssdk.services.ssm.model.GetParameterHistoryResponse;
import software.amazon.awssdk.services.ssm.model.GetParameterRequest;
import software.amazon.awssdk.services.ssm.model.GetParameterResponse;
import software.amazon.awssdk.services.ssm.model.GetParametersByPathRequest;
import software.amazon.awssdk.services.ssm.model.GetParametersByPathResponse;
import software.amazon.awssdk.services.ssm.model.GetParametersRequest;
import software.amazon.awssdk.services.ssm.model.GetParametersResponse;
import software.amazon.awssdk.services.ssm.model.Parameter;
import software.amazon.awssdk.services.ssm.model.ParameterHistory;
import software.amazon.awssdk.services.ssm.model.ParameterMetadata;
import software.amazon.awssdk.services.ssm.model.ParameterStringFilter;
import software.amazon.awssdk.services.ssm.model.ParameterType;
import software.amazon.awssdk.services.ssm.model.ParametersFilter;
import software.amazon.awssdk.services.ssm.model.ParametersFilterKey;

/** Serves the operations that read parameters. Each request reads one state. */
public final class ParameterReads {
    private static final ErrorType INVALID_TOKEN = new ErrorType("InvalidNextToken");
    private static final Paging PAGING = new Paging(50, INVALID_TOKEN);
    private static final Paging PATH_PAGING = new Paging(10, INVALID_TOKEN);

    private final RequestContext context;
    private final Scope scope;
    private final CustomerKeys keys;
    private final boolean decrypt;

    private ParameterReads(RequestContext context, CustomerKeys keys, SdkPojo request) {
        this.keys = keys;
        this.context = context;
        this.scope = context.scope();
        this.decrypt = decrypts(request);
    }

    private static boolean decrypts(SdkPojo request) {
        return !RequestMembers.isEmpty(RequestMembers.valueOf(request, "WithDecryption"));
    }

    public static void declare(ServiceApi service, CustomerKeys keys) {
        service.read(GetParameterRequest.class, with(keys, ParameterReads::get))
                .readsSecretIf(ParameterReads::decrypts)
                .on(PARAMETER);
        service.read(GetParametersRequest.class, with(keys, ParameterReads::getAll))
                .readsSecretIf(ParameterReads::decrypts)
                .on(PARAMETER);
        // As in AWS, the permission on a path covers every parameter below it.
        service.read(GetParametersByPathRequest.class, with(keys, ParameterReads::byPath))
                .readsSecretIf(ParameterReads::decrypts)
                .on(PARAMETER, "Path")
                .condition("ssm:Recursive", request -> Boolean.TRUE.equals(request.recursive()));
        service.read(GetParameterHistoryRequest.class, with(keys, ParameterReads::history))
                .readsSecretIf(ParameterReads::decrypts)
                .on(PARAMETER);
        service.read(DescribeParametersRequest.class, with(keys, ParameterReads::describe));
    }

    private static <Q extends SdkPojo> BiFunction<RequestContext, Q, SdkPojo> with(
            CustomerKeys keys, BiFunction<ParameterReads, Q, SdkPojo> handler) {
        return (context, request) -> handler.apply(new ParameterReads(context, keys, request), request);
    }

    static AwsServiceException versionNotFound(StoredParameter parameter, String selector) {
        return AwsErrors.of(
                "ParameterVersionNotFound",
                "Parameter %s has no version or label %s.".formatted(parameter.name(), selector));
    }

    private GetParameterResponse get(GetParameterRequest request) {
        String name = request.name();
        Parameter found = find(name);
        if (found == null) {
            throw versionNotFound(PARAMETER.get(scope, name).model(), String.valueOf(Parameters.selectorOf(name)));
        }
        return GetParameterResponse.builder().parameter(found).build();
    }

    private GetParametersResponse getAll(GetParametersRequest request) {
        var found = new ArrayList<Parameter>();
        var missing = new ArrayList<String>();
        for (String name : new TreeSet<>(request.names())) {
            Parameter parameter = find(name);
            if (parameter == null) {
                missing.add(name);
            } else {
                found.add(parameter);
            }
        }
        return GetParametersResponse.builder()
                .parameters(found)
                .invalidParameters(missing)
                .build();
    }

    private @Nullable Parameter find(String name) {
        Parameter secret = SecretParameters.find(context, name, decrypt);
        if (secret != null) {
            return secret;
        }
        Resource<StoredParameter> row = PARAMETER.find(scope, name);
        if (row == null) {
            return publicParameter(Parameters.idOf(name.strip().replaceFirst("^arn:.*?:parameter/", "")));
        }
        String selector = Parameters.selectorOf(name);
        Version version = selector == null ? row.model().latest() : row.model().select(selector);
        return version == null
                ? null
                : view(row, version)
                        .selector(selector == null ? null : ':' + selector)
                        .build();
    }

    private @Nullable Parameter publicParameter(String name) {
        String value = PublicParameters.valueOf(name);
        return value == null
                ? null
                : Parameter.builder()
                        .name(name)
                        .arn(new Arn("ssm", context.region().region(), "", "parameter" + name).toString())
                        .type(ParameterType.STRING)
                        .dataType("text")
                        .version(1L)
                        .lastModifiedDate(Instant.EPOCH)
                        .value(value)
                        .build();
    }

    private GetParametersByPathResponse byPath(GetParametersByPathRequest request) {
        String prefix = ParameterFilters.prefix(request.path());
        boolean recursive = Boolean.TRUE.equals(request.recursive());
        List<ParameterStringFilter> filters = request.parameterFilters();
        var rows = PARAMETERS
                .list(scope.state(), prefix)
                .filter(ParameterFilters.of(filters, ParameterFilters.PATH_KEYS))
                .filter(row -> ParameterFilters.isBelow(row.id(), prefix, recursive));
        var page = PATH_PAGING.page(request, rows);
        return GetParametersByPathResponse.builder()
                .parameters(page.map(
                        row -> view(row, labelledOrLatest(row.model(), filters)).build()))
                .nextToken(page.nextToken())
                .build();
    }

    private static Version labelledOrLatest(StoredParameter parameter, List<ParameterStringFilter> filters) {
        return filters.stream()
                .filter(filter -> filter.key().equals("Label"))
                .flatMap(filter -> filter.values().stream())
                .flatMap(label -> Stream.ofNullable(parameter.select(label)))
                .findFirst()
                .orElse(parameter.latest());
    }

    private DescribeParametersResponse describe(DescribeParametersRequest request) {
        var filters = new ArrayList<>(request.parameterFilters());
        for (ParametersFilter old : request.filters()) {
            String option = old.key() == ParametersFilterKey.NAME ? "BeginsWith" : "Equals";
            filters.add(ParameterStringFilter.builder()
                    .key(old.keyAsString())
                    .option(option)
                    .values(old.values())
                    .build());
        }
        // No account shares parameters with another.
        boolean own = !Boolean.TRUE.equals(request.shared());
        var filter =
                ParameterFilters.of(filters, ParameterFilters.DESCRIBE_KEYS).and(_ -> own);
        var page = PAGING.page(request, PARAMETER.list(scope).filter(filter));
        return DescribeParametersResponse.builder()
                .parameters(page.map(this::metadata))
                .nextToken(page.nextToken())
                .build();
    }

    private GetParameterHistoryResponse history(GetParameterHistoryRequest request) {
        Resource<StoredParameter> row = PARAMETER.get(scope, request.name());
        Pages pages = PAGING.of(request);
        Long last = pages.last(Long::valueOf);
        var page = pages.cut(
                row.model().versions().stream().filter(each -> last == null || each.number() > last), Version::number);
        return GetParameterHistoryResponse.builder()
                .parameters(page.map(version -> historyView(row, version)))
                .nextToken(page.nextToken())
                .build();
    }

    private String value(Resource<StoredParameter> row, Version version) {
        var values = ParameterWrites.values(context);
        if (version.type().equals("SecureString") && !decrypt) {
            return values.encrypted(scope.state(), row, version.id()).ciphertext();
        }
        byte[] value = values.decrypt(scope.state(), row, version.id());
        if (version.customerKey() != null) {
            value = keys.decrypt(context, value, Parameters.encryptionContext(scope, row));
        }
        return new String(value, UTF_8);
    }

    private Parameter.Builder view(Resource<StoredParameter> row, Version version) {
        return Parameter.builder()
                .name(row.model().name())
                .arn(PARAMETER.arn(scope, row))
                .type(version.type())
                .dataType(version.dataType())
                .version(version.number())
                .lastModifiedDate(Instant.ofEpochMilli(version.modifiedAtMillis()))
                .value(value(row, version));
    }

    private ParameterMetadata metadata(Resource<StoredParameter> row) {
        Version version = row.model().latest();
        return ParameterMetadata.builder()
                .name(row.model().name())
                .arn(PARAMETER.arn(scope, row))
                .type(version.type())
                .tier(version.tier())
                .dataType(version.dataType())
                .keyId(version.keyId())
                .description(version.description())
                .allowedPattern(version.allowedPattern())
                .version(version.number())
                .lastModifiedDate(Instant.ofEpochMilli(version.modifiedAtMillis()))
                .lastModifiedUser(version.modifiedBy())
                .policies(List.of())
                .build();
    }

    private ParameterHistory historyView(Resource<StoredParameter> row, Version version) {
        return ParameterHistory.builder()
                .name(row.model().name())
                .type(version.type())
                .tier(version.tier())
                .dataType(version.dataType())
                .keyId(version.keyId())
                .description(version.description())
                .allowedPattern(version.allowedPattern())
                .version(version.number())
                .labels(row.model().labelsOf(version.number()))
                .lastModifiedDate(Instant.ofEpochMilli(version.modifiedAtMillis()))
                .lastModifiedUser(version.modifiedBy())
                .policies(List.of())
                .value(value(row, version))
                .build();
    }
}
