package io.gantry.common.wire;

import io.gantry.common.wire.Shape.ListOf;
import io.gantry.common.wire.Shape.MapOf;
import io.gantry.common.wire.Shape.Member;
import io.gantry.common.wire.Shape.Scalar;
import io.gantry.common.wire.Shape.Structure;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkNumber;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.document.Document;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads model objects from JSON or CBOR. Depth is bounded by the parser, which counts it. Members that the model does
 * not know are skipped; null means absent.
 */
final class JsonReader {
    private static final long LARGEST_EXACT_DOUBLE = 1L << 53;
    private static final int LARGEST_SCALE = 1000;

    private final JsonParser in;
    private final boolean memberNames;
    private final boolean wellFormed;

    /**
     * A reader of what comes next.
     *
     * @param wellFormed whether all texts are known to have no half surrogate pair
     */
    JsonReader(JsonParser in, boolean wellFormed, boolean memberNames) {
        this.memberNames = memberNames;
        this.in = in;
        this.wellFormed = wellFormed;
    }

    SdkPojo structure(Structure structure) {
        expect(JsonToken.START_OBJECT, "structure");
        Map<String, Member> members = memberNames ? structure.byMemberName() : structure.members();
        boolean[] seen = new boolean[members.size()];
        SdkPojo builder = structure.newBuilder();
        String name = in.nextName();
        while (name != null) {
            Member member = members.get(name);
            in.nextToken();
            if (member == null) {
                in.skipChildren();
            } else if (seen[member.position()]) {
                throw duplicate(name);
            } else {
                seen[member.position()] = true;
                member.set(builder, value(member.shape()));
            }
            name = in.nextName();
        }
        return Structure.build(builder);
    }

    private @Nullable Object value(Shape shape) {
        if (in.currentToken() == JsonToken.VALUE_NULL) {
            return null;
        }
        return switch (shape) {
            case Scalar scalar -> scalar(scalar);
            case Structure structure -> structure(structure);
            case ListOf list -> list(list);
            case MapOf map -> map(map);
        };
    }

    private List<Object> list(ListOf list) {
        expect(JsonToken.START_ARRAY, "list");
        List<Object> values = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            values.add(element(list.element()));
        }
        return values;
    }

    private Map<String, Object> map(MapOf map) {
        expect(JsonToken.START_OBJECT, "map");
        Map<String, Object> values = new LinkedHashMap<>();
        String key = in.nextName();
        while (key != null) {
            in.nextToken();
            if (values.put(checked(key), element(map.value())) != null) {
                throw duplicate(key);
            }
            key = in.nextName();
        }
        return values;
    }

    private Object element(Shape shape) {
        Object value = value(shape);
        if (value == null) {
            throw WireException.malformed("NULL_VALUE can not be an element of a list or a map");
        }
        return value;
    }

    private Object scalar(Scalar scalar) {
        return switch (scalar) {
            case STRING -> string("String");
            case BOOLEAN -> bool();
            case SHORT -> (short) integer("Short", Short.MIN_VALUE, Short.MAX_VALUE);
            case INTEGER -> (int) integer("Integer", Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> integer("Long", Long.MIN_VALUE, Long.MAX_VALUE);
            case FLOAT -> finite((float) number("Float"));
            case DOUBLE -> number("Double");
            case TIMESTAMP -> timestamp();
            case BLOB -> blob();
            case DOCUMENT -> document();
        };
    }

    private String string(String type) {
        expect(JsonToken.VALUE_STRING, type);
        return checked(in.getString());
    }

    private String checked(String text) {
        return wellFormed ? text : Text.checked(text);
    }

    private boolean bool() {
        JsonToken token = in.currentToken();
        if (token == null || !token.isBoolean()) {
            throw mismatch(token, "Boolean");
        }
        return in.getBooleanValue();
    }

    /** Whole numbers may be written with a fraction of zero, as some clients do. */
    private long integer(String type, long least, long most) {
        long value;
        if (in.currentToken() == JsonToken.VALUE_NUMBER_FLOAT) {
            double number = in.getDoubleValue();
            value = (long) number;
            if (value != number || Math.abs(number) > LARGEST_EXACT_DOUBLE) {
                throw mismatch(JsonToken.VALUE_NUMBER_FLOAT, type);
            }
        } else {
            expect(JsonToken.VALUE_NUMBER_INT, type);
            value = in.getLongValue();
        }
        if (value < least || value > most) {
            throw WireException.malformed("NUMBER_VALUE can not be converted to " + article(type) + ": out of range");
        }
        return value;
    }

    private double number(String type) {
        JsonToken token = in.currentToken();
        if (token == null || !token.isNumeric()) {
            throw mismatch(token, type);
        }
        return finite(in.getDoubleValue());
    }

    /** No service takes NaN or infinity for anything, and every comparison goes wrong with them. */
    private static double finite(double value) {
        if (!Double.isFinite(value)) {
            throw WireException.malformed("NUMBER_VALUE is not a finite number");
        }
        return value;
    }

    private static float finite(float value) {
        return (float) finite((double) value);
    }

    private Instant timestamp() {
        if (in.currentToken() == JsonToken.VALUE_STRING) {
            return Times.parse(in.getString());
        }
        return Times.ofSeconds(number("Timestamp"));
    }

    private SdkBytes blob() {
        JsonToken token = in.currentToken();
        if (token != JsonToken.VALUE_STRING && token != JsonToken.VALUE_EMBEDDED_OBJECT) {
            throw mismatch(token, "Blob");
        }
        return SdkBytes.fromByteArrayUnsafe(in.getBinaryValue());
    }

    private Document document() {
        JsonToken token = in.currentToken();
        return switch (token) {
            case START_OBJECT -> documentMap();
            case START_ARRAY -> {
                Document.ListBuilder list = Document.listBuilder();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    list.addDocument(document());
                }
                yield list.build();
            }
            case VALUE_STRING -> Document.fromString(string("Document"));
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> documentNumber();
            case VALUE_TRUE, VALUE_FALSE -> Document.fromBoolean(in.getBooleanValue());
            case VALUE_NULL -> Document.fromNull();
            case null, default -> throw mismatch(token, "Document");
        };
    }

    private Document documentMap() {
        Document.MapBuilder map = Document.mapBuilder();
        Set<String> seen = new HashSet<>();
        String key = in.nextName();
        while (key != null) {
            in.nextToken();
            if (!seen.add(checked(key))) {
                throw duplicate(key);
            }
            map.putDocument(key, document());
            key = in.nextName();
        }
        return map.build();
    }

    /** In one notation, as the SDK compares numbers by theirs. */
    private Document documentNumber() {
        finite(in.isNaN() ? Double.NaN : 0);
        BigDecimal value;
        try {
            value = in.getDecimalValue();
        } catch (NumberFormatException exponentTooLarge) {
            throw WireException.malformed("DECIMAL_VALUE is out of range");
        }
        if (Math.abs((long) value.scale()) > LARGEST_SCALE) {
            throw WireException.malformed("DECIMAL_VALUE is out of range");
        }
        return Document.fromNumber(SdkNumber.fromString(value.toString()));
    }

    private void expect(JsonToken token, String type) {
        if (in.currentToken() != token) {
            throw mismatch(in.currentToken(), type);
        }
    }

    private static WireException duplicate(String name) {
        return WireException.malformed("Duplicate member '" + name + "'");
    }

    private static WireException mismatch(@Nullable JsonToken token, String type) {
        String found = switch (token) {
            case null -> "End of the request";
            case START_OBJECT -> "Start of structure or map";
            case START_ARRAY -> "Start of list";
            case VALUE_STRING -> "STRING_VALUE";
            case VALUE_NUMBER_INT -> "NUMBER_VALUE";
            case VALUE_NUMBER_FLOAT -> "DECIMAL_VALUE";
            case VALUE_TRUE -> "TRUE_VALUE";
            case VALUE_FALSE -> "FALSE_VALUE";
            case VALUE_NULL -> "NULL_VALUE";
            default -> token.name();
        };
        return WireException.malformed(found + " can not be converted to " + article(type));
    }

    private static String article(String type) {
        return (type.startsWith("I") ? "an " : "a ") + type;
    }
}
