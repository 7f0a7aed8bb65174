package io.gantry.control.services.ecs.api.daemon;

import io.gantry.common.wire.Json;
import io.gantry.control.aws.JsonForm;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.DaemonIpcMode;
import software.amazon.awssdk.services.ecs.model.DaemonPidMode;
import software.amazon.awssdk.services.ecs.model.DaemonTaskDefinition;
import software.amazon.awssdk.services.ecs.model.IpcMode;
import software.amazon.awssdk.services.ecs.model.PidMode;
import software.amazon.awssdk.services.ecs.model.RegisterDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts between daemon task definitions and task definitions through JSON, as the members of the former are a subset
 * of the latter's.
 */
final class DaemonForms {
    private static final JsonFactory FACTORY = new JsonFactory();

    private DaemonForms() {}

    /** The equivalent request for an ordinary task definition. */
    static RegisterTaskDefinitionRequest plain(RegisterDaemonTaskDefinitionRequest request) {
        var others = request.toBuilder()
                .pidMode((String) null)
                .ipcMode((String) null)
                .build();
        return read(others, RegisterTaskDefinitionRequest.class).toBuilder()
                .pidMode(request.pidMode() == DaemonPidMode.SHARED ? PidMode.HOST : null)
                .ipcMode(request.ipcMode() == DaemonIpcMode.SHARED ? IpcMode.HOST : null)
                .build();
    }

    /** The equivalent daemon task definition; the PID and IPC modes have other values there. */
    static DaemonTaskDefinition described(TaskDefinition definition) {
        var others = definition.toBuilder()
                .pidMode((String) null)
                .ipcMode((String) null)
                .build();
        return read(others, DaemonTaskDefinition.class).toBuilder()
                .pidMode(definition.pidMode() == PidMode.HOST ? DaemonPidMode.SHARED : null)
                .ipcMode(definition.ipcMode() == IpcMode.HOST ? DaemonIpcMode.SHARED : null)
                .build();
    }

    private static <T extends SdkPojo> T read(SdkPojo value, Class<T> type) {
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), JsonForm.of(value))) {
            in.nextToken();
            return Json.read(in, type);
        }
    }
}
