package io.gantry.control.services.engines.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.EngineState.ParameterGroup;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.plan.Parameters;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Serves the parameter groups of DB instances, DB clusters and caches.
 *
 * @param engines gives the engine of a family, or null
 */
public record ParameterGroupApi(RowKind<ParameterGroup> kind, Function<String, @Nullable Engine> engines) {
    public static final String DEFAULT_PREFIX = "default.";

    /** AWS ignores the filters of these listings too. */
    public static final UnaryOperator<String> IGNORED_FILTERS = ServerRequests.rules("(?!Filters).*", "Filters");

    private static final int MAX_LENGTH = 255;

    public static ParameterGroupApi of(
            String type, String noun, RowKind.Errors errors, Function<String, @Nullable Engine> engines) {
        return new ParameterGroupApi(
                new RowKind<>(EngineState.PARAMETER_GROUPS, type, noun, noun + "Name", errors)
                        .withDefaults((_, name) -> {
                            String family =
                                    name.startsWith(DEFAULT_PREFIX) ? name.substring(DEFAULT_PREFIX.length()) : "";
                            return engines.apply(family) == null
                                    ? null
                                    : new ParameterGroup(
                                            family, "Default parameter group for " + family, Map.of(), Map.of());
                        }),
                engines);
    }

    public void declareGroups(
            ServiceApi service,
            Class<? extends SdkPojo> create,
            Class<? extends SdkPojo> describe,
            Class<? extends SdkPojo> delete) {
        service.write(create, this::create).creates(kind.resource());
        service.read(
                        describe,
                        (context, request) ->
                                kind.describe(context, request, _ -> true, row -> view(context.scope(), row)))
                .on(kind.resource())
                .otherMembers(IGNORED_FILTERS);
        service.writeVoid(
                        delete,
                        (context, request) ->
                                kind.withOwnErrors(() -> kind.resource().delete(context, request)))
                .on(kind.resource());
    }

    public void declareParameters(
            ServiceApi service,
            Class<? extends SdkPojo> describe,
            Class<? extends SdkPojo> modify,
            Class<? extends SdkPojo> reset) {
        service.read(describe, this::parameters).on(kind.resource()).otherMembers(IGNORED_FILTERS);
        service.write(modify, (context, request) -> change(context, request, false))
                .on(kind.resource());
        service.write(reset, (context, request) -> change(context, request, true))
                .on(kind.resource());
    }

    public static String description(SdkPojo request, String member) {
        String text = RequestMembers.text(request, member);
        RowKind.INVALID.unless(text.length() <= MAX_LENGTH, member + " can have at most 255 characters.");
        return text;
    }

    private SdkPojo create(RequestContext context, SdkPojo request) {
        String family = RequestMembers.text(request, "DBParameterGroupFamily", "CacheParameterGroupFamily")
                .toLowerCase(Locale.ROOT);
        RowKind.INVALID.unless(
                engines.apply(family) != null, "Gantry does not run the parameter group family " + family + '.');
        var row = Resource.of(
                kind.id(kind.newName(request, MAX_LENGTH)),
                new ParameterGroup(family, description(request, "Description"), Map.of(), Map.of()));
        return kind.respond(request, view(context.scope(), kind.create(context, request, _ -> row)));
    }

    private Map<String, Object> view(Scope scope, Resource<ParameterGroup> row) {
        Map<String, Object> members = kind.identity(scope, row);
        members.putAll(Map.of(
                "DBParameterGroupFamily",
                row.model().family(),
                "CacheParameterGroupFamily",
                row.model().family(),
                "Description",
                row.model().description()));
        return members;
    }

    private SdkPojo change(RequestContext context, SdkPojo request, boolean resets) {
        var stored = kind.update(context, request, (row, _) -> {
            RowKind.INVALID.unless(
                    !RowIds.name(row).startsWith(DEFAULT_PREFIX), "A default parameter group cannot be modified.");
            ParameterGroup old = row.model();
            var values = new TreeMap<>(old.values());
            var methods = new TreeMap<>(old.methods());
            for (SdkPojo parameter : RequestMembers.structures(
                    request, kind.noun().startsWith("DB") ? "Parameters" : "ParameterNameValues")) {
                String name = RequestMembers.text(parameter, "ParameterName").toLowerCase(Locale.ROOT);
                values.compute(name, (_, _) -> resets ? null : RequestMembers.text(parameter, "ParameterValue"));
                methods.put(
                        name,
                        RequestMembers.text(parameter, "ApplyMethod").equalsIgnoreCase("pending-reboot")
                                ? "pending-reboot"
                                : "immediate");
            }
            if (Boolean.TRUE.equals(RequestMembers.valueOf(request, "ResetAllParameters"))) {
                values.clear();
            }
            methods.keySet().retainAll(values.keySet());
            return RowKind.INVALID.parsing("", () -> {
                Parameters.validate(Check.present(engines.apply(old.family()), old), values);
                return row.withModel(new ParameterGroup(old.family(), old.description(), values, methods));
            });
        });
        return SdkModels.response(request.getClass(), kind.identity(context.scope(), stored));
    }

    /** Lists only what the user has set. */
    private SdkPojo parameters(RequestContext context, SdkPojo request) {
        ParameterGroup group = kind.resource().get(context, request).model();
        boolean listed = RequestMembers.text(request, "Source").matches("|user");
        var page =
                RowKind.PAGING.page(request, group.values().entrySet().stream().filter(_ -> listed), Map.Entry::getKey);
        return RowKind.page(
                request,
                "Parameters",
                page.map(each -> Map.of(
                        "ParameterName",
                        each.getKey(),
                        "ParameterValue",
                        each.getValue(),
                        "ApplyMethod",
                        group.methods().getOrDefault(each.getKey(), ""),
                        "Source",
                        "user",
                        "IsModifiable",
                        true)),
                page.nextToken());
    }
}
