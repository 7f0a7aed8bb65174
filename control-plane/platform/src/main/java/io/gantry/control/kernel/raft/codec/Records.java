package io.gantry.control.kernel.raft.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.gantry.common.wire.Json;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.dataformat.cbor.CBORMapper;
import tools.jackson.dataformat.cbor.CBORWriteFeature;

/**
 * How records become CBOR: members by name, null ones left out. Unknown members are ignored and missing ones are null,
 * zero, false or empty, so that members can be added for ever. Model objects of the SDK are written as the wire codec
 * has them.
 */
public final class Records {
    public static final CBORMapper CBOR = CBORMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            // Documents stand in a row; what follows one is the next.
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .changeDefaultPropertyInclusion(
                    always -> JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
            // Half a character of some user's text must not keep a command from the log.
            .enable(CBORWriteFeature.LENIENT_UTF_ENCODING)
            .addModule(new ModelObjects())
            .build();

    private Records() {}

    private static final class ModelObjects extends SimpleModule {
        private static final long serialVersionUID = 1;

        ModelObjects() {
            super("model objects of the SDK");
            addSerializer(SdkPojo.class, new Writer());
        }

        @Override
        public void setupModule(SetupContext context) {
            super.setupModule(context);
            context.addDeserializers(new Readers());
            context.insertAnnotationIntrospector(new TaggedComponents());
        }
    }

    private static final class Writer extends ValueSerializer<SdkPojo> {

        @Override
        public void serialize(SdkPojo value, JsonGenerator out, SerializationContext context) {
            Json.write(out, value);
        }
    }

    private static final class Readers implements Deserializers {

        @Override
        public @Nullable ValueDeserializer<?> findBeanDeserializer(
                JavaType type, DeserializationConfig config, BeanDescription.Supplier description) {
            Class<?> wanted = type.getRawClass();
            if (wanted == Command.class) {
                return new KindReader<>(Schema.installed().commands());
            } else if (wanted == Reply.class) {
                return new KindReader<>(Schema.installed().replies());
            } else if (wanted == Deadline.Kind.class) {
                return new DeadlineKindReader();
            } else if (SdkPojo.class.isAssignableFrom(wanted)) {
                return new Reader(wanted.asSubclass(SdkPojo.class));
            }
            return RecordReader.of(wanted);
        }

        @Override
        public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return SdkPojo.class.isAssignableFrom(type);
        }
    }

    private static final class DeadlineKindReader extends ValueDeserializer<Deadline.Kind> {
        @Override
        public Deadline.Kind deserialize(JsonParser in, DeserializationContext context) {
            Deadline.Kind kind = Schema.installed().deadlineKind(in.getString());
            if (kind == null) {
                throw new UndecodableException("unknown deadline: " + in.getString());
            }
            return kind;
        }
    }

    private static final class Reader extends ValueDeserializer<SdkPojo> {
        private final Class<? extends SdkPojo> type;

        Reader(Class<? extends SdkPojo> type) {
            this.type = type;
        }

        @Override
        public SdkPojo deserialize(JsonParser in, DeserializationContext context) {
            return Json.read(in, type);
        }
    }
}
