package io.gantry.control.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ApiMetricsTest {
    @Test
    void operationsOfTheSameNameAreCountedByService() {
        var metrics = new Metrics();
        var dispatcher = new Dispatcher(Authentication.none(), new TestNode().catalog.apis(), metrics);
        for (String prefix : List.of("AmazonEC2ContainerServiceV20141113", "Logs_20140328", "Logs_20140328")) {
            var headers = Map.of("content-type", "application/x-amz-json-1.1", "x-amz-target", prefix + ".TagResource");
            dispatcher.dispatch(
                    new HttpRequest("POST", "/", null, headers::get, "{}".getBytes(StandardCharsets.UTF_8)));
        }
        assertThat(metrics.scrape())
                .contains("gantry_api_request_seconds_count{operation=\"TagResource\",service=\"ecs\",} 1.0")
                .contains("gantry_api_request_seconds_count{operation=\"TagResource\",service=\"logs\",} 2.0")
                .containsPattern(
                        "gantry_api_requests_total\\{operation=\"TagResource\",code=\"\\w+\",service=\"logs\",} 2.0");
    }
}
