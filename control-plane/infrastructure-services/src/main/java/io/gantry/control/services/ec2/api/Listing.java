package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.Pages;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;

/** Describes the stored resources of one type as SDK models. */
record Listing<M, S>(ResourceType<M> type, BiFunction<Scope, Resource<M>, S> render, Filters<S> filters) {
    S one(Scope scope, String id) {
        return render.apply(scope, scope.get(type, id));
    }

    /** Lists the resources of some ids, which must exist, or else all. */
    Pages.Page<S> page(Scope scope, SdkPojo request, List<String> ids) {
        Stream<Resource<M>> rows = ids.isEmpty()
                ? scope.all(type)
                : new TreeSet<>(ids).stream().map(id -> scope.get(type, id)).toList().stream();
        return filters.page(request, rows.map(row -> render.apply(scope, row)));
    }
}
