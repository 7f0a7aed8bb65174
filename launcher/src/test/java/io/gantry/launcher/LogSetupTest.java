package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSetupTest {
    @TempDir
    Path directory;

    @Test
    void logsWhyARaftAppenderFailedOncePerTenSecondWindow() throws Exception {
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        var setup = new LogSetup();
        setup.setContext(context);
        Path file = directory.resolve("node.log");
        setup.configure(context, file.toString());
        Logger raft = context.getLogger(Class.forName("org.apache.ratis.server.leader.LogAppenderDaemon"));
        assertThat(raft.isWarnEnabled()).isTrue();

        warn(raft, 0, "cause 1");
        warn(raft, 9_000, "cause 2");
        warn(context.getLogger("other"), 9_000, "cause 3");
        warn(raft, 10_000, "cause 4");
        Thread.ofPlatform().start(() -> warn(raft, 10_000, "other follower")).join();
        context.stop();

        assertThat(file)
                .content()
                .contains("cause 1", "cause 3", "cause 4", "other follower")
                .doesNotContain("cause 2");
    }

    private static void warn(Logger logger, long atMillis, String cause) {
        var event = new LoggingEvent("", logger, Level.WARN, "failed", new IOException(cause), null);
        event.setTimeStamp(atMillis);
        logger.callAppenders(event);
    }
}
