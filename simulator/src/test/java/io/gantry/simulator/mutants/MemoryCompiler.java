package io.gantry.simulator.mutants;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.JavaFileObject.Kind;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles one source file against the class path of this process; nothing is written. */
final class MemoryCompiler {
    private static final List<String> OPTIONS = List.of("-proc:none", "-implicit:none", "-nowarn", "-parameters");

    private MemoryCompiler() {}

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        private Source(String path, String text) {
            super(URI.create("memory:///" + path), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    private static final class Output extends SimpleJavaFileObject {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        private Output(String name) {
            super(URI.create("memory:///" + name), Kind.CLASS);
        }

        @Override
        public OutputStream openOutputStream() {
            return bytes;
        }
    }

    private static final class Outputs extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, Output> made = new HashMap<>();

        private Outputs(JavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(Location location, String name, Kind kind, FileObject sibling) {
            return made.computeIfAbsent(name, Output::new);
        }
    }

    /**
     * The classes that are made of a source file, by their names.
     *
     * @param path of the file, whose end must fit its package and class
     * @throws IllegalArgumentException with what the compiler says if it does not compile
     */
    static Map<String, byte[]> compile(String path, String text) {
        JavaCompiler compiler =
                Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "this Java has no compiler");
        var diagnostics = new StringWriter();
        try (var outputs = new Outputs(compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8))) {
            var sources = List.of(new Source(path, text));
            if (!compiler.getTask(diagnostics, outputs, null, OPTIONS, null, sources)
                    .call()) {
                throw new IllegalArgumentException("does not compile: " + diagnostics);
            }
            var classes = new HashMap<String, byte[]>();
            outputs.made.forEach((name, output) -> classes.put(name, output.bytes.toByteArray()));
            return classes;
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
