package io.gantry.control.kernel.budget;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.patch.KeyedMap;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;

/** Estimates the heap that a row retains. An object that rows share counts for each of them. */
final class HeapEstimate {
    private static final int HEADER_BYTES = 12;
    private static final int REFERENCE_BYTES = 4;
    private static final int STRING_BYTES = 40;
    private static final int COLLECTION_BYTES = 56;
    private static final int MAP_ENTRY_BYTES = 40;

    private record Layout(int bytes, List<MethodHandle> references) {}

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return layoutOf(type);
        }
    };

    private HeapEstimate() {}

    static long of(@Nullable Object value) {
        return switch (value) {
            case null -> 0;
            case String text -> STRING_BYTES + (isLatin1(text) ? 1L : 2L) * text.length();
            case Enum<?> _, Boolean _ -> 0;
            case byte[] bytes -> HEADER_BYTES + bytes.length;
            case SdkBytes bytes -> STRING_BYTES + bytes.asByteArrayUnsafe().length;
            case Collection<?> items -> items.isEmpty() ? 0 : COLLECTION_BYTES + sum(items, REFERENCE_BYTES);
            case Map<?, ?> map ->
                map.isEmpty() ? 0 : COLLECTION_BYTES + sum(map.keySet(), MAP_ENTRY_BYTES) + sum(map.values(), 0);
            default -> ofFields(value);
        };
    }

    /** Equals {@code of(after) - of(before)}, but skips the parts that both share. */
    @SuppressWarnings("ReferenceEquality") // An unchanged part is the same object.
    static long difference(@Nullable Object before, @Nullable Object after) {
        if (before == after) {
            return 0;
        }
        if (before instanceof List<?> old && after instanceof List<?> now && !old.isEmpty() && !now.isEmpty()) {
            return differenceOfItems(old, now);
        }
        if (before instanceof KeyedMap<?> old && after instanceof KeyedMap<?> now && !old.isEmpty() && !now.isEmpty()) {
            return differenceOfEntries(old, now);
        }
        if (!(before instanceof Record) || after == null || before.getClass() != after.getClass()) {
            return of(after) - of(before);
        }
        long bytes = 0;
        for (MethodHandle reference : LAYOUTS.get(before.getClass()).references()) {
            bytes += difference(read(reference, before), read(reference, after));
        }
        return bytes;
    }

    /** Skips the items of a history that has lost some and gained others at its end. */
    @SuppressWarnings("ReferenceEquality") // An unchanged item is the same object.
    private static long differenceOfItems(List<?> before, List<?> after) {
        long removed = 0;
        int shared = 0;
        for (Object item : before) {
            if (shared < after.size() && item == after.get(shared)) {
                shared++;
            } else {
                removed += REFERENCE_BYTES + of(item);
            }
        }
        return sum(after.subList(shared, after.size()), REFERENCE_BYTES) - removed;
    }

    private static long differenceOfEntries(Map<String, ?> before, Map<String, ?> after) {
        var changed = new ArrayList<String>();
        rows(after).forEachChange(rows(before), (key, _) -> changed.add(key));
        return changed.stream()
                .mapToLong(key -> ofEntry(key, after.get(key)) - ofEntry(key, before.get(key)))
                .sum();
    }

    @SuppressWarnings("unchecked") // The values are only compared.
    private static KeyedList<Object> rows(Map<String, ?> map) {
        return KeyedList.of((Map<String, Object>) map);
    }

    private static long ofEntry(String key, @Nullable Object value) {
        return value == null ? 0 : MAP_ENTRY_BYTES + of(key) + of(value);
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return false;
            }
        }
        return true;
    }

    private static long sum(Collection<?> items, int bytesPerItem) {
        long bytes = 0;
        for (Object item : items) {
            bytes += bytesPerItem + of(item);
        }
        return bytes;
    }

    private static long ofFields(Object value) {
        Layout layout = LAYOUTS.get(value.getClass());
        long bytes = layout.bytes();
        for (MethodHandle reference : layout.references()) {
            bytes += of(read(reference, value));
        }
        return bytes;
    }

    private static @Nullable Object read(MethodHandle getter, Object owner) {
        try {
            return (Object) getter.invokeExact(owner);
        } catch (Throwable impossible) {
            throw new IllegalStateException("cannot read a field of " + owner.getClass(), impossible);
        }
    }

    /** The JDK's own classes, such as numbers and instants, count without their references. */
    private static Layout layoutOf(Class<?> type) {
        int bytes = HEADER_BYTES;
        var references = new ArrayList<MethodHandle>();
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            Class<?> held = field.getType();
            bytes += held == long.class || held == double.class ? Long.BYTES : REFERENCE_BYTES;
            if (!held.isPrimitive() && !type.getName().startsWith("java.") && field.trySetAccessible()) {
                references.add(getter(field));
            }
        }
        return new Layout(bytes, List.copyOf(references));
    }

    private static MethodHandle getter(Field field) {
        try {
            return MethodHandles.lookup().unreflectGetter(field).asType(MethodType.genericMethodType(1));
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException("cannot read " + field, impossible);
        }
    }
}
