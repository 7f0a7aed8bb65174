package io.gantry.control.kernel.state;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.stream.Stream;

/** Constructors of the records that the state and the log consist of. */
public final class RecordConstructors {
    private RecordConstructors() {}

    /** The canonical constructor, accessible whatever its visibility. */
    public static Constructor<?> canonical(Class<?> record) throws NoSuchMethodException {
        Constructor<?> constructor = record.getDeclaredConstructor(Stream.of(record.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return constructor;
    }
}
