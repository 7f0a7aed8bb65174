package io.gantry.control.aws.api;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Api;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Indexes the declarations of all services of a node. */
public final class ApiCatalog {
    private final Map<String, Api> protocols = new LinkedHashMap<>();
    private final Map<String, Map<String, Operation<?>>> byService = new HashMap<>();
    private final Map<Class<?>, Operation<?>> byRequest = new LinkedHashMap<>();
    private final List<TagCalls<?>> tagCalls = new ArrayList<>();
    private final Redaction redaction = new Redaction();

    /** Merges the declarations that have the same signing name. */
    public ApiCatalog(List<? extends ServiceModule> modules) {
        modules.forEach(module -> module.services(this).forEach(this::add));
    }

    private void add(ServiceApi service) {
        String name = service.protocol().signingName();
        protocols.merge(name, service.protocol(), Api::include);
        for (Operation<?> operation : service.operations()) {
            byService
                    .computeIfAbsent(name, _ -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER))
                    .put(operation.name(), operation);
            Check.that(byRequest.put(operation.type(), operation) == null, operation.type());
        }
        tagCalls.addAll(service.tagCalls());
        redaction.addAll(service.redaction());
    }

    /** What a dispatcher serves. */
    public List<Api> apis() {
        return List.copyOf(protocols.values());
    }

    public Collection<Operation<?>> operations() {
        return byRequest.values();
    }

    /** Ignores letter case, in which the SDK's names can differ from those on the wire. */
    public @Nullable Operation<?> find(String signingName, String operation) {
        return byService.getOrDefault(signingName, Map.of()).get(operation);
    }

    public Operation<?> operationOf(SdkPojo request) {
        return Check.present(byRequest.get(request.getClass()), request.getClass());
    }

    public List<ApiResource<?>> resources() {
        return Stream.<ApiResource<?>>concat(
                        tagCalls.stream().map(TagCalls::resource),
                        operations().stream().flatMap(each -> each.resources().stream()))
                .distinct()
                .toList();
    }

    public List<TagCalls<?>> tagCalls() {
        return List.copyOf(tagCalls);
    }

    public Redaction redaction() {
        return redaction;
    }
}
