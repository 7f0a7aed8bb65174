package io.gantry.control.services.ssm.api;

import static io.gantry.control.services.ssm.core.SsmState.PARAMETERS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ssm.core.StoredParameter;
import io.gantry.control.services.ssm.core.StoredParameter.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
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
    private final RequestContext context;
    private final State state;
    private final boolean decrypt;

    private ParameterReads(RequestContext context, @Nullable Boolean withDecryption) {
        this.context = context;
        this.state = context.state();
        this.decrypt = Boolean.TRUE.equals(withDecryption);
    }

    public static void serve(Operations operations) {
        operations
                .reads(
                        GetParameterRequest.class,
                        (c, r) -> new ParameterReads(c, r.withDecryption()).get(r))
                .reads(
                        GetParametersRequest.class,
                        (c, r) -> new ParameterReads(c, r.withDecryption()).getAll(r))
                .reads(
                        GetParametersByPathRequest.class,
                        (c, r) -> new ParameterReads(c, r.withDecryption()).byPath(r))
                .reads(
                        GetParameterHistoryRequest.class,
                        (c, r) -> new ParameterReads(c, r.withDecryption()).history(r))
                .reads(
                        DescribeParametersRequest.class,
                        (c, r) -> new ParameterReads(c, false).describe(r));
    }

    static AwsServiceException versionNotFound(StoredParameter parameter, String selector) {
        return AwsErrors.of(
                "ParameterVersionNotFound",
                "Parameter %s has no version or label %s.".formatted(parameter.name(), selector));
    }

    private GetParameterResponse get(GetParameterRequest request) {
        var reference = ParameterReference.parse(request.name());
        Parameter found = find(reference);
        if (found == null) {
            throw versionNotFound(require(reference).model(), String.valueOf(reference.selector()));
        }
        return GetParameterResponse.builder().parameter(found).build();
    }

    private GetParametersResponse getAll(GetParametersRequest request) {
        var found = new ArrayList<Parameter>();
        var missing = new ArrayList<String>();
        for (String name : new TreeSet<>(request.names())) {
            Parameter parameter = find(ParameterReference.parse(name));
            if (parameter == null) {
                missing.add(name);
            } else {
                found.add(parameter);
            }
        }
        return GetParametersResponse.builder().parameters(found).invalidParameters(missing).build();
    }

    private @Nullable Resource<StoredParameter> row(ParameterReference reference) {
        return reference.isVisibleTo(context) ? PARAMETERS.find(state, reference.id()) : null;
    }

    private Resource<StoredParameter> require(ParameterReference reference) {
        Resource<StoredParameter> row = row(reference);
        if (row == null) {
            throw AwsErrors.of(PARAMETERS.notFound(reference.id()));
        }
        return row;
    }

    private @Nullable Parameter find(ParameterReference reference) {
        Resource<StoredParameter> row = row(reference);
        if (row == null) {
            return publicParameter(reference.id());
        }
        String selector = reference.selector();
        Version version = selector == null ? row.model().latest() : row.model().select(selector);
        return version == null
                ? null
                : view(row, version).selector(selector == null ? null : ':' + selector).build();
    }

    private @Nullable Parameter publicParameter(String name) {
        String value = PublicParameters.valueOf(name);
        return value == null
                ? null
                : Parameter.builder()
                        .name(name)
                        .arn(
                                new Arn("ssm", context.region().region(), "", "parameter" + name)
                                        .toString())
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
        var page =
                page(
                        pages(
                                10,
                                request.maxResults(),
                                request.nextToken(),
                                List.of(prefix, recursive, filters)),
                        prefix,
                        ParameterFilters.of(filters, ParameterFilters.PATH_KEYS)
                                .and(row -> ParameterFilters.isBelow(row.id(), prefix, recursive)));
        return GetParametersByPathResponse.builder()
                .parameters(
                        page.rows().stream()
                                .map(
                                        row ->
                                                view(row, labelledOrLatest(row.model(), filters))
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static Version labelledOrLatest(
            StoredParameter parameter, List<ParameterStringFilter> filters) {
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
            filters.add(
                    ParameterStringFilter.builder()
                            .key(old.keyAsString())
                            .option(option)
                            .values(old.values())
                            .build());
        }
        // No account shares parameters with another.
        boolean own = !Boolean.TRUE.equals(request.shared());
        var page =
                page(
                        pages(50, request.maxResults(), request.nextToken(), filters),
                        "",
                        ParameterFilters.of(filters, ParameterFilters.DESCRIBE_KEYS).and(_ -> own));
        return DescribeParametersResponse.builder()
                .parameters(page.rows().stream().map(this::metadata).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private GetParameterHistoryResponse history(GetParameterHistoryRequest request) {
        Resource<StoredParameter> row = require(ParameterReference.parse(request.name()));
        Pages pages = pages(50, request.maxResults(), request.nextToken(), List.of(row.id()));
        Long last = pages.last(Long::valueOf);
        var page =
                pages.cut(
                        row.model().versions().stream()
                                .filter(each -> last == null || each.number() > last),
                        Version::number);
        return GetParameterHistoryResponse.builder()
                .parameters(page.rows().stream().map(version -> historyView(row, version)).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static Pages pages(
            int max, @Nullable Integer size, @Nullable String token, List<?> filters) {
        return Pages.of(
                message -> AwsErrors.of("InvalidNextToken", message),
                max,
                max,
                size,
                token,
                filters);
    }

    private Pages.Page<Resource<StoredParameter>> page(
            Pages pages, String prefix, Predicate<Resource<StoredParameter>> filter) {
        String last = pages.last(id -> id);
        return pages.cut(
                PARAMETERS
                        .list(state, prefix)
                        .filter(row -> last == null || row.id().compareTo(last) > 0)
                        .filter(filter),
                Resource::id);
    }

    private String value(Resource<StoredParameter> row, Version version) {
        var values = ParameterWrites.values(context);
        return version.type().equals("SecureString") && !decrypt
                ? values.encrypted(state, row, version.id()).ciphertext()
                : new String(values.decrypt(state, row, version.id()), UTF_8);
    }

    private Parameter.Builder view(Resource<StoredParameter> row, Version version) {
        return Parameter.builder()
                .name(row.model().name())
                .arn(context.arn("ssm", "parameter" + row.id()))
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
                .arn(context.arn("ssm", "parameter" + row.id()))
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
