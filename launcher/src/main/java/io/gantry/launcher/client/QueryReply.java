package io.gantry.launcher.client;

import io.gantry.launcher.text.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** The XML reply of a service with the query protocol, such as EC2. */
public record QueryReply(Document document) {
    static QueryReply parse(byte[] body) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            return new QueryReply(factory.newDocumentBuilder().parse(new ByteArrayInputStream(body)));
        } catch (IOException | ParserConfigurationException | SAXException malformed) {
            throw new Failure("The reply is not XML: " + malformed.getMessage(), malformed);
        }
    }

    /** The texts of all elements of a name, at any depth. */
    public List<String> all(String element) {
        NodeList found = document.getElementsByTagName(element);
        return IntStream.range(0, found.getLength())
                .mapToObj(i -> found.item(i).getTextContent())
                .toList();
    }

    /** Empty if there is no such element. */
    public String first(String element) {
        return all(element).stream().findFirst().orElse("");
    }
}
