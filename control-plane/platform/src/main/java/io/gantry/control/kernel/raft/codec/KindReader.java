package io.gantry.control.kernel.raft.codec;

import io.gantry.control.kernel.state.Kinds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;

/** Reads a record that follows its kind. Within another one, both stand in an array. */
final class KindReader<T> extends ValueDeserializer<T> {
    private final Kinds<T> kinds;
    private final Map<String, ValueDeserializer<Object>> readers = new ConcurrentHashMap<>();

    KindReader(Kinds<T> kinds) {
        this.kinds = kinds;
    }

    @Override
    public T deserialize(JsonParser in, DeserializationContext context) {
        boolean within = in.currentToken() == JsonToken.START_ARRAY;
        if (within) {
            in.nextToken();
        }
        if (in.currentToken() != JsonToken.VALUE_STRING) {
            throw new UndecodableException("a record without its kind");
        }
        String kind = in.getString();
        Class<? extends T> type = kinds.typeOf(kind);
        if (type == null) {
            throw new UndecodableException("unknown kind in the log: " + kind);
        }
        ValueDeserializer<Object> reader =
                readers.computeIfAbsent(kind, first -> context.findRootValueDeserializer(context.constructType(type)));
        in.nextToken();
        T value = type.cast(reader.deserialize(in, context));
        if (within && in.nextToken() != JsonToken.END_ARRAY) {
            throw new UndecodableException("a record with too many parts");
        }
        return value;
    }
}
