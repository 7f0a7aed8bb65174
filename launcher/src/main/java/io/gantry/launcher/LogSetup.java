package io.gantry.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.util.FileSize;
import io.gantry.launcher.text.EscapingLayout;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Where logs go and who may write into them, unless the property {@code logback.configurationFile} names a file that
 * says so. It is said in code because reading XML takes a tenth of a process' start.
 *
 * <p>The property {@code gantry.log} names the file; without it logs go to the standard output, left to whoever runs
 * the process. {@code off} is for simulations: what simulated nodes and workers log is not about this machine.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final String PATTERN = "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level %logger{0} %msg %kvp";
    private static final FileSize FILE_SIZE = FileSize.valueOf("16MB");
    private static final int OLD_FILES = 3;

    /** Logs why replication to a follower failed, at every restart. Each follower has a thread. */
    private static final String REPLICATION_LOGGER = "org.apache.ratis.server.leader.LogAppenderDaemon";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        configure(context, System.getProperty("gantry.log"));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    void configure(LoggerContext context, @Nullable String file) {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        if ("off".equals(file)) {
            root.setLevel(Level.OFF);
            return;
        }
        // While a node is away they tell so dozens of times a second, each time with a stack trace;
        // the metrics and "gantry status" say the same in one number.
        context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
        context.getLogger("org.apache.ratis.util.LifeCycle").setLevel(Level.OFF);
        context.getLogger(REPLICATION_LOGGER).setLevel(Level.WARN);
        context.getLogger("com.hazelcast").setLevel(Level.WARN);
        // It warns of every node that is configured by its name.
        context.getLogger("com.hazelcast.instance.AddressPicker").setLevel(Level.ERROR);
        // At debug level the signer logs session tokens.
        context.getLogger("software.amazon.awssdk").setLevel(Level.WARN);
        // It reports each retry when no container engine answers.
        context.getLogger("com.github.dockerjava.zerodep").setLevel(Level.WARN);
        root.setLevel(Level.INFO);
        root.addAppender(file == null ? console() : rolling(file));
    }

    private OutputStreamAppender<ILoggingEvent> console() {
        return started("console", new ConsoleAppender<>());
    }

    OutputStreamAppender<ILoggingEvent> rolling(String file) {
        var appender = new RollingFileAppender<ILoggingEvent>();
        appender.setFile(file);
        var files = new FixedWindowRollingPolicy();
        files.setContext(context);
        files.setParent(appender);
        files.setFileNamePattern(file + ".%i");
        files.setMinIndex(1);
        files.setMaxIndex(OLD_FILES);
        files.start();
        appender.setRollingPolicy(files);
        var full = new SizeBasedTriggeringPolicy<ILoggingEvent>();
        full.setContext(context);
        full.setMaxFileSize(FILE_SIZE);
        full.start();
        appender.setTriggeringPolicy(full);
        return started("file", appender);
    }

    private OutputStreamAppender<ILoggingEvent> started(String name, OutputStreamAppender<ILoggingEvent> appender) {
        var layout = new EscapingLayout(PATTERN);
        layout.setContext(context);
        layout.start();
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        appender.setName(name);
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.addFilter(new LogRateLimit(REPLICATION_LOGGER, Duration.ofSeconds(10)));
        appender.start();
        return appender;
    }
}
