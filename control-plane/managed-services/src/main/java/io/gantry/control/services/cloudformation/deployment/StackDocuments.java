package io.gantry.control.services.cloudformation.deployment;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.content.StoreException;
import io.gantry.control.aws.core.Content;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.template.Template;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps templates, parameters, properties, attributes and outputs encrypted in the object store, since any of them may
 * hold a secret. Blocks. Unless the store is full or has lost a document, its errors can be retried.
 */
public final class StackDocuments {
    private static final long MAX_CACHED_BYTES = 4 << 20;
    private static final int ENTRY_BYTES = 200;
    private static final long MAX_OVER_QUOTA_BYTES = 64 << 20;
    private static final String LOST =
            "A document of the stack was lost with the nodes that stored it. Delete the stack; if that fails, repeat it with the deletion mode FORCE_DELETE_STACK.";

    private final NodeContext node;
    private final Supplier<ContentStore> writer;
    private final Cache cache;

    public StackDocuments(NodeContext node) {
        this(node, node::contents, new Cache());
    }

    private StackDocuments(NodeContext node, Supplier<ContentStore> writer, Cache cache) {
        this.node = node;
        this.writer = writer;
        this.cache = cache;
    }

    /** The same documents, with writes that count against an account's share of the store. */
    public StackDocuments ownedBy(String account) {
        return new StackDocuments(node, () -> node.contents(account, account), cache);
    }

    public Content writeText(String text) {
        return writeText(text, 0);
    }

    /** May exceed the store's quota, because a resource that was created must be recorded. */
    public Content writeAttributes(ObjectNode attributes) {
        return writeText(attributes.toString(), MAX_OVER_QUOTA_BYTES);
    }

    private Content writeText(String text, long overQuotaBytes) {
        try {
            Content content =
                    writer.get().write(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), overQuotaBytes);
            cache.put(content, text);
            return content;
        } catch (IOException failure) {
            String message = String.valueOf(failure.getMessage());
            throw failure instanceof StoreException store && store.kind() == StoreException.Kind.FULL
                    ? AwsErrors.of("LimitExceededException", message)
                    : AwsErrors.unavailable(message);
        }
    }

    public String readText(Content content) {
        String text = cache.get(content);
        if (text == null) {
            var bytes = new ByteArrayOutputStream();
            try {
                node.contents().read(content, 0, content.size(), bytes);
            } catch (IOException failure) {
                throw StoreException.isLost(failure)
                        ? AwsErrors.dataLost(LOST)
                        : AwsErrors.unavailable(String.valueOf(failure.getMessage()));
            }
            text = bytes.toString(StandardCharsets.UTF_8);
            cache.put(content, text);
        }
        return text;
    }

    /** Stores a value as JSON. The names of its members are a stored format. */
    public Content write(Object value) {
        return writeText(JsonMapper.shared().writeValueAsString(value));
    }

    public <T> T read(Content content, Class<T> type) {
        return JsonMapper.shared().readValue(readText(content), type);
    }

    /** Empty without content. */
    public <T> List<T> readList(@Nullable Content content, Class<T> element) {
        return content == null
                ? List.of()
                : JsonMapper.shared().readerForListOf(element).readValue(readText(content));
    }

    /** Empty if it has none. */
    public ObjectNode attributes(PhysicalResource instance) {
        return instance.attributes() == null
                ? JsonMapper.shared().createObjectNode()
                : read(instance.attributes(), ObjectNode.class);
    }

    private static final class Cache {
        private final LinkedHashMap<Content, String> texts = new LinkedHashMap<>(16, 0.75f, true);
        private long bytes;

        synchronized @Nullable String get(Content content) {
            return texts.get(content);
        }

        synchronized void put(Content content, String text) {
            if (texts.put(content, text) == null) {
                bytes += content.size() + ENTRY_BYTES;
            }
            while (bytes > MAX_CACHED_BYTES) {
                bytes -= texts.pollFirstEntry().getKey().size() + ENTRY_BYTES;
            }
        }
    }

    /** The properties of a resource in a stack's deployed template; empty if that lacks it. */
    public ObjectNode committedProperties(@Nullable StackRow stack, String id, Lookups lookups) {
        var old = stack == null ? null : stack.committed();
        BoundTemplate bound = stack == null || old == null
                ? null
                : ParameterValue.bind(
                        Template.parse(readText(old.template())),
                        stack.header(),
                        old.notificationArns(),
                        readList(old.parameters(), ParameterValue.class));
        return bound != null && bound.resources().containsKey(id)
                ? bound.properties(id, lookups)
                : JsonNodeFactory.instance.objectNode();
    }
}
