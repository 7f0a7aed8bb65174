package io.gantry.common.wire;

import io.gantry.common.wire.Shape.ListOf;
import io.gantry.common.wire.Shape.MapOf;
import io.gantry.common.wire.Shape.Member;
import io.gantry.common.wire.Shape.Scalar;
import io.gantry.common.wire.Shape.Structure;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.protocol.MarshallLocation;

/** Writes model objects as the XML of awsQuery, ec2Query and restXml. */
final class XmlWriter {
    /** The only attribute in the models: that of S3's Grantee. */
    private static final String TYPE_ATTRIBUTE = "xsi:type";

    private final StringBuilder out = new StringBuilder(512);
    private final @Nullable String elementName;

    /**
     * An empty document.
     *
     * @param elementName what the elements of lists are called in place of "member", as in EC2
     */
    XmlWriter(@Nullable String elementName) {
        this.elementName = elementName;
    }

    XmlWriter open(String name) {
        out.append('<').append(name).append('>');
        return this;
    }

    XmlWriter open(String name, String namespace) {
        out.append('<').append(name).append(" xmlns=\"");
        escape(namespace);
        out.append("\">");
        return this;
    }

    XmlWriter declaration() {
        out.append("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
        return this;
    }

    XmlWriter text(String text) {
        escape(text);
        return this;
    }

    XmlWriter close(String name) {
        out.append("</").append(name).append('>');
        return this;
    }

    XmlWriter element(String name, String text) {
        open(name);
        escape(text);
        return close(name);
    }

    XmlWriter members(Structure structure, Object owner) {
        for (Member member : structure.members().values()) {
            Object value = member.value(owner);
            if (value != null && SqsQuery.isFlattened(member)) {
                flattened(SqsQuery.elementName(member), SqsQuery.shape(member), value);
            } else if (value != null
                    && member.location() == MarshallLocation.PAYLOAD
                    && !member.name().equals(TYPE_ATTRIBUTE)) {
                value(member.responseName(), member.shape(), value);
            }
        }
        return this;
    }

    byte[] bytes() {
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void value(String name, Shape shape, Object value) {
        switch (shape) {
            case Scalar scalar -> element(name, text(scalar, value));
            case Structure structure
            when structure.members().containsKey(TYPE_ATTRIBUTE) -> {
                Member type = Objects.requireNonNull(structure.members().get(TYPE_ATTRIBUTE));
                out.append('<')
                        .append(name)
                        .append(" xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"");
                escape(String.valueOf(type.value(value)));
                out.append("\">");
                members(structure, value).close(name);
            }
            case Structure structure -> open(name).members(structure, value).close(name);
            case ListOf(Shape element, var _, boolean flat) when flat -> elements(name, element, (List<?>) value);
            case ListOf list -> {
                open(name);
                String each =
                        elementName != null && list.elementName().equals("member") ? elementName : list.elementName();
                elements(each, list.element(), (List<?>) value);
                close(name);
            }
            case MapOf map -> {
                open(name);
                for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
                    open("entry").element(map.keyName(), (String) entry.getKey());
                    value(map.valueName(), map.value(), entry.getValue());
                    close("entry");
                }
                close(name);
            }
        }
    }

    private void flattened(String name, Shape shape, Object value) {
        if (shape instanceof MapOf map) {
            ((Map<?, ?>) value).forEach((key, each) -> {
                open(name).element(map.keyName(), key.toString()).value(map.valueName(), map.value(), each);
                close(name);
            });
        } else {
            elements(name, ((ListOf) shape).element(), (List<?>) value);
        }
    }

    private void elements(String name, Shape shape, List<?> values) {
        for (Object each : values) {
            value(name, shape, each);
        }
    }

    private static String text(Scalar scalar, Object value) {
        return scalar == Scalar.BLOB
                ? Base64.getEncoder().encodeToString(((SdkBytes) value).asByteArrayUnsafe())
                : value.toString();
    }

    /** What XML cannot hold at all becomes the replacement character. */
    private void escape(String text) {
        String safe = Text.wellFormed(text);
        for (int i = 0; i < safe.length(); i++) {
            char c = safe.charAt(i);
            switch (c) {
                case '&' -> out.append("&amp;");
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '"' -> out.append("&quot;");
                case '\r' -> out.append("&#13;");
                case '\n', '\t' -> out.append(c);
                default -> out.append(c < ' ' || c >= 0xFFFE ? '\uFFFD' : c);
            }
        }
    }
}
