package io.gantry.control.services.engines.plan;

import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders what {@code supervisor.sh} reads. */
public final class DesiredState {
    public static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(365);
    private static final Duration CERTIFICATE_RENEWAL = Duration.ofDays(30);

    private DesiredState() {}

    /** The command that runs a function of the script in a container. */
    public static List<String> command(String... arguments) {
        return Stream.concat(Stream.of("bash", "-c", "eval \"$GANTRY_SCRIPT\"", "engine"), Stream.of(arguments))
                .toList();
    }

    /** Changes whenever a member must be told again. */
    static String digest(ServerView view, Server server, long nowMillis) {
        return ServerSpec.digest(
                variables(view, server),
                server.roles().members(),
                view.hosts(),
                nowMillis / CERTIFICATE_RENEWAL.toMillis());
    }

    /** Whether the server's stamp stands for what {@link #render} gives. */
    public static boolean isCommitted(ServerView view, long nowMillis) {
        return view.server().roles().replication() != Roles.Replication.UNVERIFIED
                && view.server().told().equals(digest(view, view.server(), nowMillis));
    }

    private static SortedMap<String, Object> variables(ServerView view, Server server) {
        ServerSpec spec = view.spec();
        Roles roles = server.roles();
        int memory = spec.size().memoryMib();
        var values = new TreeMap<String, Object>();
        ServerSpec.Target target = spec.storage().target();
        values.put("initialize", !server.initialized() && target == null);
        if (!server.initialized() && target != null) {
            values.put("target_timeline", target.timeline());
            values.put(
                    "target_time",
                    Instant.ofEpochMilli(target.millis())
                            .toString()
                            .replace('T', ' ')
                            .replace("Z", "+00"));
        }
        values.put("start", spec.intent().restarts() + "/" + spec.network().port());
        values.put("port", spec.network().port());
        values.put("tls", spec.access().requiresTls() ? "required" : "optional");
        values.put("username", spec.access().username());
        values.put("database", spec.access().database());
        values.put("password_id", ServerSpec.digest(spec.access().passwords().master()));
        values.put("memory_mib", memory);
        values.put("size_gib", spec.storage().sizeGib());
        values.put(
                "parameters",
                spec.parameters().entrySet().stream()
                        .map(each -> each.getKey() + '=' + Parameters.evaluate(each.getValue(), memory))
                        .collect(Collectors.joining("\n")));
        if (!spec.network().readerNames().isEmpty()) {
            values.put("serves_reads", true);
        }
        values.put("has_standby", roles.standby() != 0);
        values.put("standby_name", "standby_" + roles.epoch() + '_' + roles.standby());
        values.put("synchronous", roles.replication() != Roles.Replication.ASYNCHRONOUS);
        values.put(
                "primary_address",
                roles.standby() == 0
                        ? ""
                        : Objects.requireNonNullElse(
                                view.member(roles.primary()).address(), ""));
        return values;
    }

    /**
     * Shell assignments for one member.
     *
     * @param secrets the passwords, certificate and key
     */
    public static String render(ServerView view, int member, Map<String, String> secrets) {
        SortedMap<String, Object> values = variables(view, view.server());
        values.putAll(secrets);
        values.put("role", member == view.server().roles().primary() ? "primary" : "standby");
        return values.entrySet().stream()
                .map(each -> each.getKey() + "='" + each.getValue().toString().replace("'", "'\\''") + "'\n")
                .collect(Collectors.joining("", "", "# end\n"));
    }
}
