package io.gantry.control.admin;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Takes back the capacity of a machine, as AWS does with spot capacity: the request names it by its id ({@code worker})
 * and may say how long its tasks go on ({@code noticeSeconds}, 0 to 86,400; 120 otherwise).
 */
public record InterruptWorker(CommandLog commands) implements OperatorCall {
    private static final int NOTICE_SECONDS = 120;
    private static final int LONGEST_NOTICE_SECONDS = 86_400;

    @Override
    public JsonNode answer(JsonNode request) {
        WorkerId worker = WorkerId.find(request.path("worker").asString(""));
        int seconds = request.path("noticeSeconds").asInt(NOTICE_SECONDS);
        if (worker == null) {
            throw OperatorRefused.invalid("'worker' must be the id of a container instance.");
        }
        if (seconds < 0 || seconds > LONGEST_NOTICE_SECONDS) {
            throw OperatorRefused.invalid("'noticeSeconds' must be between 0 and 86400.");
        }
        var command = new InstanceCommand.InterruptWorker(worker, TimeUnit.SECONDS.toMillis(seconds));
        new SubmittedCall(commands).accept(command);
        return JsonNodeFactory.instance.objectNode().put("noticeSeconds", seconds);
    }
}
