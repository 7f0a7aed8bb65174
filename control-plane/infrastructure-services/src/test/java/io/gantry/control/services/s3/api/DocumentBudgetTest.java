package io.gantry.control.services.s3.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DocumentBudgetTest {
    private static byte[] read(DocumentBudget.Reader reader, String account) throws IOException {
        return reader.read(new ByteArrayInputStream(new byte[70_000]), Set.of("a", "b"), account);
    }

    @Test
    void anAccountLeavesLargeRequestsForAnother() throws IOException {
        var budget = new DocumentBudget();
        try (var first = budget.reader()) {
            read(first, "a");
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 16; i++) {
                            read(budget.reader(), "a");
                        }
                    })
                    .hasMessageContaining("share of the node's large requests");
            assertThat(read(budget.reader(), "b")).hasSize(70_000);
        }
        assertThat(read(budget.reader(), "a")).hasSize(70_000);
    }
}
