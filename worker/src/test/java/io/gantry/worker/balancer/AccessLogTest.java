package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.TargetGroupConfig.Target;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class AccessLogTest {
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z";

    private final BalancerFixture fixture = new BalancerFixture();
    private final BlockingQueue<String> lines =
            fixture.accessLog("arn:aws:elasticloadbalancing:r:1:loadbalancer/app/web/50dc");

    @AfterEach
    void close() {
        fixture.close();
    }

    private List<String> fields() throws InterruptedException {
        List<String> fields = Pattern.compile("\"[^\"]*\"|\\S+")
                .matcher(next(lines))
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(fields).hasSize(30);
        return fields;
    }

    @Test
    void aForwardedRequestHasTheFieldsOfAws() throws Exception {
        Target target = fixture.named("hello");
        fixture.serve(target);
        String request =
                "POST /a?b=\"c HTTP/1.1\r\nHost: shop\r\nUser-Agent: x\" \\\t\u00e9 y\r\nContent-Length: 2\r\n\r\nhi";
        int responseBytes;
        try (Socket socket = fixture.connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            String expected = "HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\nhello";
            responseBytes = expected.length();
            assertThat(socket.getInputStream().readNBytes(responseBytes))
                    .asString()
                    .isEqualTo(expected);
        }
        String address = "127.0.0.1:" + target.port();
        assertThat(String.join(" ", fields()))
                .matches("http "
                        + TIME
                        + " app/web/50dc 127.0.0.1:\\d+ "
                        + address
                        + "( \\d+\\.\\d{3}){3} 200 200 "
                        + request.length()
                        + ' '
                        + responseBytes
                        + Pattern.quote(
                                " \"POST http://shop:80/a?b=\\x22c HTTP/1.1\" \"x\\x22 \\x5C\\x09\\xE9 y\" - - g ")
                        + "\"Root=1-[0-9a-f-]{33}\" \"-\" \"-\" 0 "
                        + TIME
                        + " \"forward\" \"-\" \"-\" \""
                        + address
                        + "\" \"200\" \"-\" \"-\" -");
    }

    @Test
    void requestsThatNoTargetAnswersAreLogged() throws Exception {
        var arrived = new LinkedBlockingQueue<String>();
        fixture.serve(fixture.target(request -> arrived.add(request.path())));
        try (Socket socket = fixture.connect()) {
            socket.getOutputStream()
                    .write("GET /slow HTTP/1.1\r\nHost: shop\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            next(arrived);
        }
        assertThat(fields().subList(6, 10)).containsExactly("-1", "-1", "460", "-");

        for (String malformed : List.of("nonsense\r\n\r\n", "GET / HTTP/1.1\r\nHost: a:b\r\n\r\n")) {
            assertThat(fixture.raw(malformed)).contains(" 400 ");
            List<String> fields = fields();
            assertThat(fields.subList(4, 10)).containsExactly("-", "-1", "-1", "-1", "400", "-");
            assertThat(fields.get(12)).isEqualTo("\"- - -\"");
        }
    }
}
