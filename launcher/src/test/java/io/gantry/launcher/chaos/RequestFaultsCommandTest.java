package io.gantry.launcher.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.core.RequestFault;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestFaultsCommandTest {

    @Test
    void eachFaultIsALine() {
        var some = new RequestFault("f-1", "RunTask", "ServerException", 0.125, 0, 0, "web", 3, true, 90_000);
        var slow = new RequestFault("f-2", "*", null, 1, 100, 2_000, null, 0, false, 0);
        String table = RequestFaultsCommand.table(List.of(some, slow), Instant.ofEpochMilli(0))
                .toString();
        assertThat(table.lines().skip(1).map(line -> line.replaceAll(" {2,}", "|")))
                .containsExactly(
                        "f-1|RunTask|ServerException|-|12.5 %, 3 more, cluster web, agents too|in 1" + " min 30 s",
                        "f-2|*|-|100 to 2000 ms|100 %|never");
    }
}
