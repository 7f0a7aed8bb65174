package io.gantry.common.patch;

import io.gantry.common.acs.AcsJson;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/** Reads and creates the records of one class. */
record RecordType(List<RecordType.Member> members, Constructor<?> constructor) {
    private static final ClassValue<RecordType> TYPES = new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(
                        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return new RecordType(Stream.of(components).map(Member::of).toList(), constructor);
            } catch (NoSuchMethodException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    };

    /** A component of the record. */
    record Member(String name, JavaType type, Method accessor) {
        private static Member of(RecordComponent component) {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            return new Member(
                    component.getName(), AcsJson.mapper().constructType(component.getGenericType()), accessor);
        }

        /** Its value in a record; without one, the value of a member that JSON leaves out. */
        @Nullable Object in(@Nullable Object record) {
            try {
                return record == null ? absent() : accessor.invoke(record);
            } catch (ReflectiveOperationException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        private @Nullable Object absent() {
            if (type.isPrimitive()) {
                return Array.get(Array.newInstance(type.getRawClass(), 1), 0);
            }
            return type.isCollectionLikeType() ? List.of() : type.isMapLikeType() ? Map.of() : null;
        }
    }

    static RecordType of(Class<?> type) {
        return TYPES.get(type);
    }

    Object create(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException invalid) {
            throw new IllegalArgumentException("invalid " + constructor.getName(), invalid);
        }
    }
}
