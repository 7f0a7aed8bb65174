package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.live.LiveStore.Taken;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.naming.CompositeName;
import org.junit.jupiter.api.Test;

class SerialFilterTest {
    private static Object copy(Object value) throws Exception {
        String pattern = Files.readAllLines(Path.of("../deploy/src/main/dist/jvm/control-plane.args")).stream()
                .filter(line -> line.startsWith("-Djdk.serialFilter="))
                .findFirst()
                .orElseThrow()
                .split("=", 2)[1];
        var bytes = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        }
        try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter(pattern));
            return in.readObject();
        }
    }

    @Test
    void aNodeReadsLiveValuesAndExceptions() throws Exception {
        var taken = new Taken("node", Map.of("read", 1));
        assertThat(copy(taken)).isEqualTo(taken);
        var failure = new CompletionException(new IOException(new ConnectException("refused")));
        assertThat((Throwable) copy(failure)).hasRootCauseMessage("refused");
    }

    @Test
    void aNodeRejectsOtherClasses() {
        assertThatThrownBy(() -> copy(new CompositeName("a"))).isInstanceOf(InvalidClassException.class);
        assertThatThrownBy(() -> copy(URI.create("file:/a").toURL())).isInstanceOf(InvalidClassException.class);
    }
}
