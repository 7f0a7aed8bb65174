package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Api;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.RequestFault;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.operator.OperatorRefused;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class FaultCallsTest {
    private final VirtualTime time = new VirtualTime(System.currentTimeMillis());
    private final LocalLog log = new LocalLog(time);
    private final FaultCalls calls = new FaultCalls(
            log,
            log,
            List.of(Api.json("ecs", "Ecs")
                    .on(
                            RunTaskRequest.class,
                            (_, _) -> RunTaskResponse.builder().build())),
            new Random(1));

    private JsonNode call(String name, String json) {
        return Check.present(calls.byName().get(name), name)
                .answer(JsonMapper.shared().readTree(json.replace('\'', '"')));
    }

    private RequestFault only() {
        assertThat(log.state().get(FaultState.TABLE).size()).isEqualTo(1);
        return log.state().get(FaultState.TABLE).values().findFirst().orElseThrow();
    }

    @Test
    void aFaultIsAsItWasAskedFor() {
        String id = call(
                        "faults-add",
                        "{'operation':'RunTask','error':'ThrottlingException','rate':0.2,"
                                + "'latency':'100ms..2s','cluster':'web','for':'10m',"
                                + "'times':3,'agents':true}")
                .path("id")
                .asString();
        assertThat(only())
                .isEqualTo(new RequestFault(
                        id,
                        "RunTask",
                        "ThrottlingException",
                        0.2,
                        100,
                        2_000,
                        "web",
                        3,
                        true,
                        time.nowMillis() + 600_000));
        assertThat(call("faults", "{}").path("faults").path(0).path("id").asString())
                .isEqualTo(id);
    }

    @Test
    void anOperationCanHaveAServicePrefix() {
        call("faults-add", "{'operation':'ecs:RunTask','latency':'1s'}");
        assertThat(only().operation()).isEqualTo("ecs:RunTask");
    }

    @Test
    void itEndsWithItsTime() {
        call("faults-add", "{'latency':'1s','for':'10m'}");
        time.advance(Duration.ofMinutes(9));
        var _ = log.submit(new Command.Tick()).join();
        assertThat(only().error()).isNull();
        time.advance(Duration.ofMinutes(1));
        var _ = log.submit(new Command.Tick()).join();
        assertThat(log.state().get(FaultState.TABLE).size()).isZero();
    }

    @Test
    void itEndsWhenItHasHitAsManyAsItMay() {
        call("faults-add", "{'error':'lost-response','times':2}");
        var use = new FaultState.UseRequestFault(only().id());
        assertThat(log.submit(use).join().reply()).isInstanceOf(Reply.Done.class);
        assertThat(only().times()).isEqualTo(1);
        assertThat(log.submit(use).join().reply()).isInstanceOf(Reply.Done.class);
        assertThat(log.submit(use).join().reply()).isInstanceOf(Reply.Refused.class);
        assertThat(log.state().get(FaultState.TABLE).size()).isZero();
    }

    @Test
    void oneOrAllAreRemoved() {
        for (int i = 0; i < 3; i++) {
            call("faults-add", "{'latency':'1s'}");
        }
        String id = log.state()
                .get(FaultState.TABLE)
                .values()
                .findFirst()
                .orElseThrow()
                .id();
        call("faults-remove", "{'id':'" + id + "'}");
        assertThat(log.state().get(FaultState.TABLE).size()).isEqualTo(2);
        assertThatThrownBy(() -> call("faults-remove", "{'id':'" + id + "'}"))
                .isInstanceOf(OperatorRefused.class)
                .hasMessageContaining(id);
        call("faults-remove", "{'all':true}");
        assertThat(log.state().get(FaultState.TABLE).size()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'rate':0.5}|an 'error'",
                "{'error':'NoSuchThing'}|ecs has no error 'NoSuchThing'",
                "{'error':'EcsException'}|ecs has no error",
                "{'error':'ServerException','operation':'Runtask'}|no operation 'Runtask'",
                "{'error':'ServerException','operation':'logs:RunTask'}|no operation 'logs:RunTask'",
                "{'error':'ServerException','rate':0}|'rate'",
                "{'error':'ServerException','rate':1.1}|'rate'",
                "{'error':'ServerException','times':-1}|'times'",
                "{'error':'ServerException','for':'soon'}|'for'",
                "{'error':'ServerException','for':'31d'}|'for'",
                "{'latency':'3m'}|'latency'",
                "{'latency':'2s..1s'}|'latency'"
            })
    void whatCannotBeIsRefused(String request, String named) {
        assertThatThrownBy(() -> call("faults-add", request))
                .isInstanceOf(OperatorRefused.class)
                .hasMessageContaining(named);
    }
}
