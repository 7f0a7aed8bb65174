package io.gantry.control.aws.audit;

import io.gantry.common.model.Arn;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.control.kernel.state.InstallationIdentity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The form of a record of CloudTrail.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/awscloudtrail/latest/userguide/cloudtrail-event-reference-record-contents.html">CloudTrail
 *     record contents</a>
 */
final class Trail {
    private static final String VERSION = "1.09";
    private static final JsonMapper JSON = JsonMapper.shared();

    private Trail() {}

    static ObjectNode of(Audited call, UUID id, @Nullable InstallationIdentity realm) {
        ObjectNode line = JSON.createObjectNode();
        String account = realm == null ? "" : realm.account();
        line.put("eventVersion", VERSION);
        line.set("userIdentity", userIdentity(call, realm, account));
        Instant time = Instant.ofEpochMilli(call.millis()).truncatedTo(ChronoUnit.SECONDS);
        line.put("eventTime", time.toString());
        line.put("eventSource", call.source());
        line.put("eventName", call.name());
        line.put("awsRegion", call.identity().region());
        line.put("sourceIPAddress", call.address());
        line.put("userAgent", call.userAgent());
        if (call.problem() != null) {
            line.put("errorCode", call.problem().code());
            line.put("errorMessage", call.problem().message());
        }
        line.set("requestParameters", call.request().get());
        line.set("responseElements", call.response().get());
        line.put("requestID", call.requestId());
        line.put("eventID", id.toString());
        line.put("readOnly", call.readOnly());
        line.put("eventType", call.type());
        line.put("managementEvent", true);
        line.put("recipientAccountId", account);
        line.put("eventCategory", "Management");
        return line;
    }

    private static JsonNode userIdentity(Audited call, @Nullable InstallationIdentity realm, String account) {
        if (call.name().equals("AssumeRoleWithWebIdentity")) {
            return JSON.createObjectNode().put("type", "WebIdentityUser");
        }
        if (call.source().equals("s3.amazonaws.com") && call.identity().equals(Identity.ANONYMOUS)) {
            return JSON.createObjectNode().put("type", "AWSAccount").put("accountId", "anonymous");
        }
        return identity(call.identity(), account, realm);
    }

    private static ObjectNode identity(Identity who, String account, @Nullable InstallationIdentity realm) {
        ObjectNode identity = JSON.createObjectNode();
        AssumedRole role = who.role();
        KeyOwner owner = who.owner();
        if (owner != null) {
            identity.put("type", owner.type());
            identity.put("principalId", owner.id());
            identity.put("arn", owner.arn());
            identity.put("accountId", owner.account());
            return identity.put("accessKeyId", who.accessKey());
        }
        if (who.equals(Identity.JOIN_TOKEN)) {
            identity.put("type", "JoinToken");
            identity.put("principalId", who.accessKey());
            return identity.put("accountId", account);
        }
        if (role == null) {
            identity.put("type", "Root");
            identity.put("principalId", account);
            identity.put("arn", realm == null ? "" : realm.root());
            identity.put("accountId", account);
            return identity.put("accessKeyId", who.accessKey());
        }
        identity.put("type", "AssumedRole");
        identity.put("principalId", who.accessKey() + ':' + role.sessionName());
        identity.put("arn", role.arn());
        identity.put("accountId", role.account());
        identity.put("accessKeyId", who.accessKey());
        ObjectNode issuer = identity.putObject("sessionContext").putObject("sessionIssuer");
        Arn arn = Arn.parse(role.roleArn());
        issuer.put("type", "Role");
        issuer.put("arn", role.roleArn());
        issuer.put("accountId", role.account());
        issuer.put("userName", arn == null ? "" : arn.resourceName());
        return identity;
    }
}
