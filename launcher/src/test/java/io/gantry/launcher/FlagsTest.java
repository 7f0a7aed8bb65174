package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks that no command ignores one of its flags. */
class FlagsTest {

    private final List<CommandSpec> commands =
            descendants(GantryCommand.commandLine()).toList();

    private static Stream<CommandSpec> descendants(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(child -> Stream.concat(Stream.of(child.getCommandSpec()), descendants(child)));
    }

    @Test
    void everyFlagIsReadByCodeThatItsCommandReaches() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.gantry.launcher", "io.gantry.bench");
        var unread = new ArrayList<String>();
        var all = new ArrayList<String>();
        var parameters = new ArrayList<String>();
        for (CommandSpec command : commands) {
            Set<String> read = fieldsReadBy(command, classes);
            for (OptionSpec option : command.options()) {
                String flag = command.qualifiedName() + ' ' + option.longestName();
                all.add(flag);
                if (!(option.userObject() instanceof Field field)) {
                    parameters.add(flag);
                } else if (!option.usageHelp()
                        && !option.versionHelp()
                        && !read.contains(field.getDeclaringClass().getName() + '.' + field.getName())) {
                    unread.add(flag);
                }
            }
        }
        assertThat(unread)
                .contains("gantry tls ca --cluster")
                .containsExactlyInAnyOrderElementsOf(all.stream()
                        .filter(FlagHandling.WITHOUT_EFFECT.asMatchPredicate())
                        .toList());
        assertThat(parameters)
                .as("flags that are no fields, and so need a test of their own")
                .containsExactlyInAnyOrder("gantry tls enable --allow-plain", "gantry tls enable --force");
    }

    private static Set<String> fieldsReadBy(CommandSpec command, JavaClasses classes) {
        var open = new ArrayDeque<JavaCodeUnit>();
        if (command.userObject() instanceof Method method) {
            open.add(classes.get(method.getDeclaringClass()).getMethod(method.getName(), method.getParameterTypes()));
        } else {
            classes.get(command.userObject().getClass()).getAllMethods().stream()
                    .filter(method -> method.getName().matches("call|run"))
                    .forEach(open::add);
        }
        var seen = new HashSet<JavaCodeUnit>();
        var read = new HashSet<String>();
        while (!open.isEmpty()) {
            JavaCodeUnit code = open.remove();
            if (!classes.contain(code.getOwner().getName()) || !seen.add(code)) {
                continue;
            }
            for (var access : code.getAccessesFromSelf()) {
                var target = access.getTarget().resolveMember().orElse(null);
                if (target instanceof JavaCodeUnit called) {
                    open.add(called);
                } else if (target != null
                        && access instanceof JavaFieldAccess field
                        && field.getAccessType() == JavaFieldAccess.AccessType.GET) {
                    read.add(target.getFullName());
                }
            }
            for (JavaClass subclass : code.getOwner().getAllSubclasses()) {
                subclass.getMethods().stream()
                        .filter(method -> method.getName().equals(code.getName()))
                        .forEach(open::add);
            }
        }
        return read;
    }

    @Test
    void everyCommandPrintsItsHelpAndTheVersion() {
        CommandLine root = commands.getFirst().root().commandLine();
        for (CommandSpec command : commands) {
            var out = new StringWriter();
            root.setOut(new PrintWriter(out));
            for (String flag : List.of(" --help", " --version")) {
                assertThat(root.execute((command.qualifiedName().substring("gantry ".length()) + flag).split(" ", -1)))
                        .isZero();
            }
            assertThat(out.toString()).contains(command.qualifiedName(), "(feature level");
        }
    }

    @ParameterizedTest
    @CsvSource({"workers, keys", "token, list", "token, revoke 1"})
    void aFlagBeforeASubcommandHasItsEffectOrGetsAWarning(String command, String subcommand) {
        var errors = new StringWriter();
        String line = "%s --credentials=/absent/key --cluster=c %s --endpoint=http://127.0.0.1:1"
                .formatted(command, subcommand);
        GantryCommand.commandLine(command).setErr(new PrintWriter(errors)).execute(line.split(" ", -1));
        assertThat(errors.toString()).contains("/absent/key", "--cluster has no effect");
    }

    @ParameterizedTest
    @CsvSource({"--allow-plain, PREFER, false", "--force, REQUIRE, true", "--region=us-east-1, REQUIRE, false"})
    void tlsEnableSendsItsFlags(String flag, String mode, boolean force, @TempDir Path directory) throws IOException {
        Path key = Files.writeString(
                directory.resolve("key"), "[default]\naws_access_key_id=A\naws_secret_access_key=s\n");
        var requests = new CopyOnWriteArrayList<String>();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/gantry/tls-enable", exchange -> {
            requests.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"done\":true}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        node.start();
        try {
            assertThat(GantryCommand.commandLine("tls")
                            .execute(
                                    "tls",
                                    "enable",
                                    flag,
                                    "--credentials=" + key,
                                    "--endpoint=127.0.0.1:" + node.getAddress().getPort()))
                    .isZero();
        } finally {
            node.stop(0);
        }
        assertThat(requests).containsExactly("{\"mode\":\"%s\",\"force\":%b}".formatted(mode, force));
    }
}
