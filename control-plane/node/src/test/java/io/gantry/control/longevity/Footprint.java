package io.gantry.control.longevity;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** Measures what a node holds, without knowing any service: tables, blobs and collections. */
final class Footprint {
    private record Member(String name, Object value) {}

    private final Map<String, Long> sizes = new TreeMap<>();

    private Footprint() {}

    /** The text length of each table, the blobs of each prefix, and the elements of each field. */
    static Map<String, Long> of(TestNode node) throws IOException, IllegalAccessException {
        var footprint = new Footprint();
        for (Table<?, ?> table : Schema.installed().tables()) {
            node.log
                    .state()
                    .everywhere()
                    .forEach(state -> table.forEachStored(
                            state,
                            row -> footprint.add(
                                    "table " + table, row.toString().length())));
        }
        for (String id : node.context.storage().blobs().list("")) {
            footprint.add("blobs " + id.substring(0, id.indexOf('-')), 1);
        }
        footprint.walk(node);
        return footprint.sizes;
    }

    private void add(String name, long size) {
        sizes.merge(name, size, Long::sum);
    }

    private void walk(TestNode node) throws IllegalAccessException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(node.context.storage().blobs());
        Deque<Member> open = new ArrayDeque<>();
        open.add(new Member("node", node));
        while (!open.isEmpty()) {
            Member member = open.remove();
            if (member.value() == null || member.value() instanceof State || !seen.add(member.value())) {
                continue;
            }
            switch (member.value()) {
                case Map<?, ?> map -> {
                    add("heap " + member.name(), map.size());
                    map.values().forEach(each -> open.add(new Member(member.name(), each)));
                }
                case Collection<?> all -> {
                    add("heap " + member.name(), all.size());
                    all.forEach(each -> open.add(new Member(member.name(), each)));
                }
                case AtomicReference<?> reference -> open.add(new Member(member.name(), reference.get()));
                default -> addFields(member.value(), open);
            }
        }
    }

    private static void addFields(Object owner, Deque<Member> open) throws IllegalAccessException {
        Class<?> type = owner.getClass();
        if (!type.getName().startsWith("io.gantry.") || type.getPackageName().equals("io.gantry.common.table")) {
            return;
        }
        for (Field field : type.getDeclaredFields()) {
            if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                open.add(new Member(type.getSimpleName() + '.' + field.getName(), field.get(owner)));
            }
        }
    }
}
