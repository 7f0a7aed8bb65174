package io.gantry.control.services.rds.core;

import io.gantry.control.services.engines.core.Engine;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The engines as RDS names them. */
public enum RdsEngine {
    POSTGRES(Engine.POSTGRES),
    MYSQL(Engine.MYSQL),
    MARIADB(Engine.MARIADB),
    AURORA_POSTGRESQL(Engine.POSTGRES),
    AURORA_MYSQL(Engine.MYSQL);

    private final Engine program;

    RdsEngine(Engine program) {
        this.program = program;
    }

    public Engine program() {
        return program;
    }

    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean isAurora() {
        return this == AURORA_POSTGRESQL || this == AURORA_MYSQL;
    }

    public static @Nullable RdsEngine find(@Nullable String id) {
        return Stream.of(values())
                .filter(each -> each.id().equalsIgnoreCase(id))
                .findFirst()
                .orElse(null);
    }

    /** The program of a parameter group family; null if there is none. */
    public static @Nullable Engine ofFamily(String family) {
        return Stream.of(values())
                .filter(each -> each.program.versions().stream().anyMatch(major -> family.equals(each.id() + major)))
                .map(RdsEngine::program)
                .findFirst()
                .orElse(null);
    }

    public String defaultVersion() {
        return this == AURORA_MYSQL ? "8.0" : program.versions().getFirst();
    }

    /** The default of {@code rds.force_ssl}. */
    boolean forcesTls(String major) {
        return program == Engine.POSTGRES && Integer.parseInt(major) >= (isAurora() ? 17 : 15);
    }

    /** The log that the engine's output is. */
    public String logName() {
        return program == Engine.POSTGRES ? "postgresql" : "error";
    }
}
