package io.gantry.common.wire;

import io.gantry.common.wire.Shape.ListOf;
import io.gantry.common.wire.Shape.MapOf;
import io.gantry.common.wire.Shape.Member;
import io.gantry.common.wire.Shape.Scalar;
import io.gantry.common.wire.Shape.Structure;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.MissingResourceException;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import software.amazon.awssdk.core.SdkPojo;

/** Reads model objects from the XML of restXml. Unknown elements are skipped. */
final class XmlReader {
    private static final int MAX_ELEMENTS = 60_000;
    private static final int MAX_DEPTH = 64;

    private final XMLStreamReader in;
    private int elements;

    private XmlReader(XMLStreamReader in) {
        this.in = in;
    }

    /** The root element as a structure; an empty body has no members. Throws a {@link WireException}. */
    static SdkPojo read(byte[] body, Structure structure) {
        if (body.length == 0) {
            return Structure.build(structure.newBuilder());
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty("jdk.xml.maxElementDepth", MAX_DEPTH);
        // The limit counts each "&amp;", and the size of a request is bounded already.
        factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
        factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
        try {
            String text = Text.utf8(body);
            XMLStreamReader in = factory.createXMLStreamReader(
                    new StringReader(text.startsWith("\uFEFF") ? text.substring(1) : text));
            in.nextTag();
            SdkPojo value = new XmlReader(in).structure(structure);
            while (in.hasNext()) {
                in.next();
            }
            return value;
        } catch (XMLStreamException | IllegalArgumentException | MissingResourceException malformed) {
            throw WireException.malformed("The XML is not well-formed: "
                    + String.valueOf(malformed.getMessage()).replace('\n', ' '));
        }
    }

    private SdkPojo structure(Structure structure) throws XMLStreamException {
        SdkPojo builder = structure.newBuilder();
        var flattened = new HashMap<Member, List<Object>>();
        var seen = new HashSet<Member>();
        while (nextChild()) {
            Member member = structure.members().get(in.getLocalName());
            if (member == null) {
                skip();
            } else if (member.shape() instanceof ListOf list && list.flat()) {
                flattened.computeIfAbsent(member, _ -> new ArrayList<>()).add(value(list.element()));
            } else if (seen.add(member)) {
                member.set(builder, value(member.shape()));
            } else {
                throw WireException.malformed("Duplicate element '" + member.name() + "'");
            }
        }
        flattened.forEach((member, values) -> member.set(builder, values));
        return Structure.build(builder);
    }

    private Object value(Shape shape) throws XMLStreamException {
        return switch (shape) {
            case Scalar scalar -> {
                String text = in.getElementText();
                yield QueryReader.scalar(scalar == Scalar.STRING ? text : text.strip(), scalar);
            }
            case Structure structure -> structure(structure);
            case ListOf list -> {
                var values = new ArrayList<Object>();
                while (nextChild()) {
                    values.add(value(list.element()));
                }
                yield values;
            }
            case MapOf _ -> throw WireException.malformed("'" + in.getLocalName() + "' does not belong in the body");
        };
    }

    private boolean nextChild() throws XMLStreamException {
        if (++elements > MAX_ELEMENTS) {
            throw WireException.malformed("The XML has too many elements");
        }
        return in.nextTag() == XMLStreamConstants.START_ELEMENT;
    }

    private void skip() throws XMLStreamException {
        for (int depth = 1; depth > 0; ) {
            switch (in.next()) {
                case XMLStreamConstants.START_ELEMENT -> depth++;
                case XMLStreamConstants.END_ELEMENT -> depth--;
                default -> {}
            }
        }
    }
}
