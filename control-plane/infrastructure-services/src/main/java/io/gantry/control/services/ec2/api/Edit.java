package io.gantry.control.services.ec2.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2Ids;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.SdkPojo;

/** Collects the writes of one request, which are applied in order, all or none. */
final class Edit {
    private final Scope scope;
    private final SdkPojo request;
    private final Map<String, Command> writes = new LinkedHashMap<>();
    private final List<String> results = new ArrayList<>();

    Edit(Scope scope, SdkPojo request) {
        this.scope = scope;
        this.request = request;
    }

    /** The state without these writes. */
    Scope scope() {
        return scope;
    }

    <M> M model(ResourceType<M> type, String id) {
        return scope.get(type, id).model();
    }

    /** A new id, which the response can read. */
    String newId(String prefix) {
        return result(Ec2Ids.of(prefix, scope.context().node().random().nextLong()));
    }

    /** Passes an id to the response. */
    String result(String id) {
        results.add(id);
        return id;
    }

    /** Adds the tags of the request to a new resource. */
    <M> Resource<M> tagged(Resource<M> row) {
        return row.withTags(Tags.specified(request, row.id()));
    }

    void create(Resource<?> row) {
        put(tagged(row));
    }

    void put(Resource<?> row) {
        writes.put(row.id(), new ResourceCommands.PutResource(row));
    }

    /** Changes a model, on top of earlier changes of this edit. */
    @SuppressWarnings("unchecked") // An id belongs to one type.
    <M> void update(ResourceType<M> type, String id, UnaryOperator<M> change) {
        Resource<M> row = writes.get(id) instanceof ResourceCommands.PutResource(var written)
                ? (Resource<M>) written
                : scope.get(type, id);
        put(row.withModel(change.apply(row.model())));
    }

    void delete(ResourceType<?> type, String id) {
        writes.put(scope.get(type, id).id(), type.deletion(id));
    }

    /** Adds a command that validates and changes one resource at apply. */
    void apply(String id, Command command) {
        writes.put(id, command);
    }

    Ec2Change command() {
        return new Ec2Change(
                Ec2Change.revisionOf(scope.view()),
                writes.values().stream().map(Command.Atomic.Step::new).toList(),
                List.copyOf(results));
    }

    static <T> List<T> plus(List<T> values, T added) {
        var all = new ArrayList<>(values);
        all.add(added);
        return all;
    }

    static <T> List<T> minus(List<T> values, Predicate<T> removed) {
        return values.stream().filter(removed.negate()).toList();
    }
}
