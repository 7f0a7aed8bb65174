package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Limits the length of the methods in the main code of all modules. */
final class MethodLengthTest {
    private static final int MAX_LINES = 80;

    @Test
    void noMethodIsTooLong() throws IOException {
        var sources = new ArrayList<Path>();
        for (String parent : List.of("../..", "..")) {
            try (var modules = Files.newDirectoryStream(
                    Path.of(parent), module -> Files.isDirectory(module.resolve("src/main/java")))) {
                for (Path module : modules) {
                    try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
                        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                    }
                }
            }
        }
        assertThat(sources).hasSizeGreaterThan(1000);
        var compiler = ToolProvider.getSystemJavaCompiler();
        var tooLong = new ArrayList<String>();
        try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            task.parse().forEach(unit -> scan(unit, positions, tooLong));
        }
        assertThat(tooLong).isEmpty();
    }

    private static void scan(CompilationUnitTree unit, SourcePositions positions, List<String> tooLong) {
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                long first = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, method));
                long last = unit.getLineMap().getLineNumber(positions.getEndPosition(unit, method));
                if (last - first + 1 > MAX_LINES) {
                    tooLong.add(unit.getSourceFile().getName() + ':' + first);
                }
                return null;
            }
        }.scan(unit, null);
    }
}
