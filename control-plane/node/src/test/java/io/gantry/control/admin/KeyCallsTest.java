package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorRefused;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class KeyCallsTest {
    private static final String HOME = "123456789012";
    private static final String OTHER = "999988887777";

    private final VirtualTime time = new VirtualTime();
    private final LocalLog log = new LocalLog(time);
    private final KeyCalls calls = new KeyCalls(log, log, new Random(1));

    KeyCallsTest() {
        var root = new InstallationIdentity.AccessKey("AKIAROOT", "secret");
        log.submit(new Command.FoundRealm(new InstallationIdentity("us-east-1", HOME, root)))
                .join();
    }

    private JsonNode call(String name, String member, String value) {
        ObjectNode request = JsonNodeFactory.instance.objectNode().put(member, value);
        return Check.present(calls.byName().get(name), name).answer(request);
    }

    private AccountRegion namespace(String key, String region) {
        return Callers.namespace(log.state(), new Identity(key, region, "ecs"));
    }

    @Test
    void aKeyIsGoodAsSoonAsItIsMadeAndUntilItIsDeleted() {
        JsonNode made = call("create-key", "account", OTHER);
        String id = made.path("id").asString();
        var callers = new Callers(log, time, List.of());
        assertThat(callers.find(id, null)).extracting("secret").isEqualTo(secret(made));
        assertThat(namespace(id, "eu-west-1")).isEqualTo(new AccountRegion("eu-west-1", OTHER));
        call("delete-key", "id", id);
        assertThat(callers.find(id, null)).isNull();
        assertThatThrownBy(() -> call("delete-key", "id", id))
                .isInstanceOf(OperatorRefused.class)
                .hasMessage("There is no access key %s.".formatted(id));
    }

    private static String secret(JsonNode made) {
        assertThat(made.path("secret").asString()).hasSize(40);
        return made.path("secret").asString();
    }

    @Test
    void keysAreListedWithoutTheirSecrets() {
        JsonNode own = call("create-key", "account", "");
        JsonNode keys = call("list-keys", "", "").path("keys");
        assertThat(keys).hasSize(2);
        assertThat(keys.get(0).path("root").asBoolean()).isTrue();
        assertThat(keys.get(1).path("id")).isEqualTo(own.path("id"));
        assertThat(keys.get(1).path("account").asString()).isEqualTo(HOME);
        assertThat(keys.toString()).doesNotContain("secret").doesNotContain(secret(own));
    }

    @Test
    void theRootKeyStays() {
        assertThatThrownBy(() -> call("delete-key", "id", "AKIAROOT"))
                .isInstanceOf(OperatorRefused.class)
                .hasMessageContaining("root key");
    }

    @Test
    void theAuditLogLearnsTheIdOfANewKeyButNotItsSecret() {
        var observed = new StringBuilder();
        var api = new OperatorApi(
                Authentication.none(),
                calls.byName(),
                Map.of(),
                (_, _, _, reply) -> observed.append(new String(reply.body(), StandardCharsets.UTF_8)),
                (_, _, _) -> {});
        var request = new HttpRequest("POST", "/gantry/create-key", null, _ -> null, new byte[0]);
        JsonNode key = JsonMapper.shared().readTree(api.reply(request).body());
        assertThat(secret(key)).hasSize(40);
        assertThat(observed).contains(key.path("id").asString()).doesNotContain(secret(key));
    }

    @Test
    void accountsHaveTwelveDigits() {
        assertThatThrownBy(() -> call("create-key", "account", "me"))
                .isInstanceOf(OperatorRefused.class)
                .hasMessageContaining("twelve digits");
    }

    @Test
    void whereNobodyChecksAKeyItMayBeTheAccountItself() {
        assertThat(namespace(OTHER, "us-east-1")).isEqualTo(new AccountRegion("us-east-1", OTHER));
        assertThat(namespace("test", "us-east-1")).isEqualTo(new AccountRegion("us-east-1", HOME));
        assertThat(Callers.namespace(log.state(), Identity.ANONYMOUS)).isEqualTo(new AccountRegion("us-east-1", HOME));
        assertThatThrownBy(() -> namespace("test", "EU:West"))
                .isInstanceOf(WireException.class)
                .hasMessageContaining("valid region");
    }

    @Test
    void onlyTheInstallationsOwnAccountMayOperateIt() {
        String other = call("create-key", "account", OTHER).path("id").asString();
        String own = call("create-key", "account", "").path("id").asString();
        assertThat(operator(own)).isEqualTo(own);
        assertThat(operator("AKIAROOT")).isEqualTo("AKIAROOT");
        assertThatThrownBy(() -> operator(other))
                .isInstanceOf(WireException.class)
                .hasMessageContaining("Only keys of the account " + HOME);
    }

    private String operator(String key) {
        Authentication believing = _ -> new Identity(key, "eu-west-1", "ecs");
        var request = new HttpRequest("POST", "/gantry/why", null, _ -> null, new byte[0]);
        return Callers.ofHome(believing, log).authenticate(request).accessKey();
    }
}
