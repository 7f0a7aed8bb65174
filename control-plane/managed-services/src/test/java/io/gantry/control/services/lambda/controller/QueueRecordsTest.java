package io.gantry.control.services.lambda.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

final class QueueRecordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "null|ab",
                "{}|ab",
                "{`batchItemFailures`:[]}|ab",
                "{`batchItemFailures`:[{`itemIdentifier`:`a`}]}|b",
                "{`batchItemFailures`:[{`itemIdentifier`:`x`}]}|''",
                "{`batchItemFailures`:[{`id`:`a`}]}|''",
                "{|''"
            })
    void onlyAWellFormedResponseDeletesMessages(String response, String deleted) {
        var records = Stream.of("a", "b")
                .map(id -> JsonMapper.shared().createObjectNode().put("messageId", id))
                .toList();
        assertThat(QueueRecords.succeeded(records, response.replace('`', '"')).stream()
                        .map(each -> each.path("messageId").asString())
                        .collect(Collectors.joining()))
                .isEqualTo(deleted);
    }
}
