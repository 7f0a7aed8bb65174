package io.gantry.control.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manual's table of quotas, which ends its page, is generated from the schema. */
class QuotaTableTest {
    private static final Path PAGE = Path.of("../../docs/reference/quotas.md");
    private static final String HEADER = "| name | default | counted in | error |\n|---|---|---|---|\n";

    @Test
    void theTableIsCurrent() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).containsOnlyOnce(HEADER);
        int start = page.indexOf(HEADER) + HEADER.length();
        String current = page.substring(0, start) + rows();
        if ("write".equals(System.getProperty("gantry.quotas"))) {
            Files.writeString(PAGE, current);
        }
        assertThat(PAGE).as("run this test with -Dgantry.quotas=write").hasContent(current);
    }

    private static String rows() {
        return row(Quotas.REGIONS, Quotas.DEFAULT_REGIONS, "account", Quotas.LIMIT_EXCEEDED)
                + row(Quotas.ACCOUNT_REGIONS, Quotas.DEFAULT_ACCOUNT_REGIONS, "installation", Quotas.LIMIT_EXCEEDED)
                + Schema.installed().quotas().stream()
                        .sorted(Comparator.comparing((Quotas.Quota quota) ->
                                        quota.table().name().contains("."))
                                .thenComparing(quota -> quota.table().name()))
                        .map(QuotaTableTest::row)
                        .collect(Collectors.joining());
    }

    private static String row(Quotas.Quota quota) {
        String scope = quota.table().scope() == Table.Scope.INSTALLATION ? "installation" : "region";
        return row(quota.table().name(), quota.defaultMax(), scope, quota.errorCode());
    }

    private static String row(String name, int max, String scope, String error) {
        String limit = max == Integer.MAX_VALUE ? "none" : String.format(Locale.ROOT, "%,d", max);
        return "| `%s` | %s | %s | `%s` |\n".formatted(name, limit, scope, error);
    }
}
