package io.gantry.control.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StorageConfigTest {
    @ParameterizedTest
    @CsvSource({"0,10", "40,10", "252,25", "8000,100"})
    void theDefaultLogQuotaFollowsTheDisk(long diskGib, long quotaGib) {
        assertThat(StorageConfig.defaultLogQuotaBytes(diskGib << 30)).isEqualTo(quotaGib << 30);
    }
}
