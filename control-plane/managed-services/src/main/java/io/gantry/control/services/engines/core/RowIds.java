package io.gantry.control.services.engines.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Several types share a table, so the id of a row is its type and its name, such as {@code rds:db:orders}. */
public final class RowIds {
    private RowIds() {}

    public static String of(String type, String name) {
        return type + ':' + name.toLowerCase(Locale.ROOT);
    }

    public static String name(Resource<?> row) {
        return row.id().split(":", 3)[2];
    }

    /** The references to those of some groups that are stored, which default groups are not. */
    public static Stream<String> references(View view, ResourceType<?> type, String... ids) {
        return Stream.of(ids).filter(id -> type.find(view, id) != null).map(type::reference);
    }

    /** Deletes a row, unless its name has been given to another resource since it was read. */
    public static <M> Command removal(ResourceType<M> type, Resource<M> row) {
        return Command.Atomic.of(List.of(new ResourceCommands.PutResource(row), type.deletion(row.id())));
    }
}
