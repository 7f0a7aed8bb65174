package io.gantry.control.services.ecs.exec;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Encodes the handshake messages that precede a session. */
final class Handshake {
    /** Of Amazon's agent: the first one whose clients may ask for everything that they know. */
    private static final String AGENT_VERSION = "3.1.1511.0";

    private static final JsonMapper JSON = JsonMapper.shared();

    private Handshake() {}

    /** Asks the client for a session of the kind that ECS has. */
    static byte[] request(String command) {
        ObjectNode request = JSON.createObjectNode().put("AgentVersion", AGENT_VERSION);
        ObjectNode parameters = request.putArray("RequestedClientActions")
                .addObject()
                .put("ActionType", "SessionType")
                .putObject("ActionParameters")
                .put("SessionType", "InteractiveCommands");
        parameters.putObject("Properties").putObject("linux").put("commands", command);
        return JSON.writeValueAsBytes(request);
    }

    /** Lets the client begin. */
    static byte[] complete(long nanos) {
        return JSON.writeValueAsBytes(
                JSON.createObjectNode().put("HandshakeTimeToComplete", nanos).put("CustomerMessage", ""));
    }
}
