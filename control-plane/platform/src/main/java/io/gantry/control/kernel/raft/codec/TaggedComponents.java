package io.gantry.control.kernel.raft.codec;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Kinds;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.Version;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/** Writes a command, reply or model inside another record as an array of its kind and value. */
final class TaggedComponents extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    /** The kinds that a member of a declared type may hold; null if the type needs no tag. */
    static @Nullable Kinds<?> kindsOf(Class<?> declared) {
        if (declared == Command.class) {
            return Schema.installed().commands();
        } else if (declared == Reply.class) {
            return Schema.installed().replies();
        }
        return declared == Object.class ? Schema.installed().models() : null;
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public @Nullable Object findSerializer(MapperConfig<?> config, Annotated annotated) {
        Kinds<?> kinds = annotated instanceof AnnotatedMember ? kindsOf(annotated.getRawType()) : null;
        return kinds == null ? null : new Writer(kinds);
    }

    private static final class Writer extends ValueSerializer<Object> {
        private final Kinds<?> kinds;

        Writer(Kinds<?> kinds) {
            this.kinds = kinds;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            out.writeStartArray(value, 2);
            out.writeString(kinds.nameOf(value.getClass()));
            context.writeValue(out, value);
            out.writeEndArray();
        }
    }
}
