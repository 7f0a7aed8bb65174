package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.gantry.launcher.admin.AuditCommand;
import io.gantry.launcher.client.Explanation;
import io.gantry.launcher.planning.PlanCommand;
import io.gantry.launcher.task.EventLine;
import io.gantry.launcher.task.TaskCommand;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.model.Task;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Text that users chose cannot start a line or control the terminal. */
class UsersTextTest {
    private static final String TEXT = "é\nforged\r\033[2J" + (char) 0x9b + (char) 0x202e + (char) 0x2028;
    private static final String SHOWN = "é\\nforged\\r\\u001b[2J\\u009b\\u202e\\u2028";

    private static ObjectNode object() {
        return JsonMapper.shared().createObjectNode();
    }

    @Test
    void inATable() {
        assertThat(new Table("A", "B").row(TEXT, "b").toString())
                .hasLineCount(2)
                .contains(SHOWN + "  b");
    }

    @Test
    void inAnAuditRecord() {
        ObjectNode call = object().put("eventTime", "2026-01-01T00:00:00Z")
                .put("errorCode", "E")
                .put("errorMessage", TEXT);
        assertThat(AuditCommand.text(call, ZoneOffset.UTC)).endsWith(SHOWN);
    }

    @Test
    void inAnEvent() {
        ObjectNode event = object().put("detail-type", "ECS Task State Change");
        event.putObject("detail").put("stoppedReason", TEXT);
        assertThat(EventLine.of(event, ZoneOffset.UTC)).endsWith(SHOWN);
    }

    @Test
    void inATask() {
        Task task = Task.builder()
                .taskArn("t")
                .taskDefinitionArn("d")
                .containerInstanceArn("i")
                .group(TEXT)
                .build();
        assertThat(TaskCommand.head(task, TEXT)).hasLineCount(7).contains(SHOWN);
    }

    @Test
    void inAPlan() {
        ObjectNode plan = object().put("settled", true);
        plan.putArray("steps")
                .addObject()
                .put("afterSeconds", 0)
                .putArray("events")
                .add(TEXT);
        assertThat(PlanCommand.text(plan, Map.of())).hasLineCount(1).contains(SHOWN);
    }

    @Test
    void inJsonWhichKeepsItsMeaning() {
        String shown = TerminalText.lines(object().put("a", TEXT).toPrettyString());
        assertThat(shown.replace("é", "")).matches("[\\n -~]*");
        assertThat(JsonMapper.shared().readTree(shown).path("a").asString()).isEqualTo(TEXT);
    }

    @Test
    void inAContainersOutputWhichKeepsItsColours() {
        assertThat(TerminalText.output("\033[1;31mred\t\033]0;title\007\rover\r\n"))
                .isEqualTo("\033[1;31mred\t\\u001b]0;title\\u0007\\rover\r\n");
    }

    @Test
    void inAnError() {
        var err = new StringWriter();
        Explanation.give(new Failure("No task \033[2J.\nTry again."), new PrintWriter(err));
        assertThat(err.toString()).isEqualTo("No task \\u001b[2J.\nTry again.\n");
    }

    @Test
    void inTheLogOfANode(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("node.log");
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        var setup = new LogSetup();
        setup.setContext(context);
        var log = context.getLogger("test");
        log.addAppender(setup.rolling(file.toString()));
        log.atError()
                .addKeyValue("reason", TEXT)
                .setCause(new IOException(TEXT))
                .log(TEXT);
        context.stop();
        List<String> lines = Files.readAllLines(file);
        assertThat(lines.getFirst()).endsWith(SHOWN + " reason=\"" + SHOWN + '"');
        assertThat(lines.stream().skip(1))
                .isNotEmpty()
                .allMatch(line -> line.startsWith("\t") && !line.contains("\033"));
    }
}
