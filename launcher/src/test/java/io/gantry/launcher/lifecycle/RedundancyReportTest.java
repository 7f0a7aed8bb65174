package io.gantry.launcher.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class RedundancyReportTest {
    private static String text(String json) {
        return new RedundancyReport(JsonMapper.shared().readTree(json.replace('\'', '"'))).text();
    }

    @Test
    void itShowsTheProgressUntilItIsSafe() {
        assertThat(text("{'blobs':9,'singleCopy':2,'unavailable':0,'toCopy':{'n1':0,'n4':7},'silent':['n3']}"))
                .contains(
                        "2 of 9 blobs have fewer than two copies. It is not safe",
                        "n4 has yet to copy 7",
                        "n3 does not answer")
                .doesNotContain("n1");
        assertThat(text("{'blobs':9,'singleCopy':0,'unavailable':0,'toCopy':{'n1':0,'n2':0},'silent':['n3']}"))
                .contains("the quorum would not");
        assertThat(text("{'blobs':9,'singleCopy':0,'unavailable':1,'toCopy':{},'silent':[],'safeToLoseNode':true}"))
                .contains("It is safe to lose one node", "1 blobs are lost");
    }

    @Test
    void anExternalStoreHasNoReport() {
        assertThat(text("null")).isEmpty();
    }
}
