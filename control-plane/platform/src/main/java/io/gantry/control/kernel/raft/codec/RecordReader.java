package io.gantry.control.kernel.raft.codec;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.gantry.control.kernel.state.Interned;
import io.gantry.control.kernel.state.RecordConstructors;
import io.gantry.control.kernel.state.Schema;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.sym.PropertyNameMatcher;
import tools.jackson.core.util.Named;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;

/**
 * Reads records of one class and hands their members to the canonical constructor. Unknown members are ignored; missing
 * ones are zero or false, empty if they are collections, and null if declared nullable. Jackson's own reader, made for
 * beans of all kinds, takes twice as long.
 */
final class RecordReader extends ValueDeserializer<Object> {
    private static final MethodType MAKER = MethodType.methodType(Object.class, Object[].class);
    private static final RecentValues RECENT = new RecentValues();

    private final Class<?> type;
    private final MethodHandle maker;
    private Component[] members = {};
    private @Nullable PropertyNameMatcher names;

    private RecordReader(Class<?> type) {
        this.type = type;
        this.maker = maker(type);
    }

    /** A reader for {@code type}; null if that is no record, or one that is written as a text. */
    static @Nullable RecordReader of(Class<?> type) {
        return type.isRecord() && !isText(type) ? new RecordReader(type) : null;
    }

    private static boolean isText(Class<?> record) {
        return Stream.of(record.getDeclaredMethods()).anyMatch(RecordReader::parses);
    }

    private static boolean parses(Method method) {
        return method.isAnnotationPresent(JsonCreator.class);
    }

    private static MethodHandle maker(Class<?> type) {
        try {
            Constructor<?> constructor = RecordConstructors.canonical(type);
            return MethodHandles.lookup()
                    .unreflectConstructor(constructor)
                    .asSpreader(Object[].class, constructor.getParameterCount())
                    .asType(MAKER);
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError(type.getName(), impossible);
        }
    }

    /** Otherwise it is made anew for each row of a snapshot. */
    @Override
    public boolean isCachable() {
        return true;
    }

    /** Only now: a record may have members of its own class. */
    @Override
    public void resolve(DeserializationContext context) {
        RecordComponent[] components = type.getRecordComponents();
        members = Stream.of(components)
                .map(component -> Component.of(component, context))
                .toArray(Component[]::new);
        names = context.tokenStreamFactory()
                .constructNameMatcher(
                        Stream.of(components)
                                .map(component -> Named.fromString(component.getName()))
                                .toList(),
                        false);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            return context.handleUnexpectedToken(type, in);
        }
        var values = new @Nullable Object[members.length];
        int match = in.nextNameMatch(names);
        while (match != PropertyNameMatcher.MATCH_END_OBJECT) {
            if (match == PropertyNameMatcher.MATCH_ODD_TOKEN) {
                // Jackson's reader of a list of strings stops at the end of a nested list.
                throw new UndecodableException("a malformed member of " + type.getSimpleName());
            }
            JsonToken token = in.nextToken();
            if (match < 0) {
                in.skipChildren();
            } else if (token != JsonToken.VALUE_NULL) {
                values[match] = members[match].read(in, context);
            }
            match = in.nextNameMatch(names);
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) {
                values[i] = members[i].missing(context);
            }
        }
        return make(values, context);
    }

    private Object make(@Nullable Object[] values, DeserializationContext context) {
        try {
            return (Object) maker.invokeExact(values);
        } catch (Error error) {
            throw error;
        } catch (Throwable refused) {
            return context.handleInstantiationProblem(type, values, refused);
        }
    }

    /**
     * A component of the record.
     *
     * @param empty whether it is empty, not null, if it is missing
     * @param shared whether many rows are likely to have the same
     */
    private record Component(RecordComponent component, ValueDeserializer<?> reader, boolean empty, boolean shared) {

        static Component of(RecordComponent component, DeserializationContext context) {
            var type = context.getTypeFactory().constructType(component.getGenericType());
            return new Component(
                    component,
                    component.getType() == Object.class
                            ? new KindReader<>(Schema.installed().models())
                            : context.findContextualValueDeserializer(type, null),
                    isCollection(component.getType())
                            && !component.getAnnotatedType().isAnnotationPresent(Nullable.class),
                    component.getType() == String.class
                            || Interned.class.isAssignableFrom(component.getType())
                            || (component.getType().isRecord() && isText(component.getType())));
        }

        private static boolean isCollection(Class<?> type) {
            return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
        }

        @Nullable Object read(JsonParser in, DeserializationContext context) {
            try {
                @Nullable Object value = reader.deserialize(in, context);
                return shared && value != null ? RECENT.shared(value) : value;
            } catch (JacksonException malformed) {
                throw malformed.prependPath(component.getDeclaringRecord(), component.getName());
            }
        }

        @Nullable Object missing(DeserializationContext context) {
            return empty ? reader.getEmptyValue(context) : reader.getNullValue(context);
        }
    }
}
