package io.gantry.worker.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FileSystemsTest {
    @Test
    void onlyFeaturesThatTheProgramKnowsAreDisabled() {
        assertThat(
                        FileSystems.withoutNewerFeatures(
                                "crc=1  finobt=1, sparse=1, rmapbt=0\n = reflink=1  bigtime=1 inobtcount=1 nrext64=0\nascii-ci=0, ftype=1\n"))
                .isEmpty();
        assertThat(FileSystems.withoutNewerFeatures("reflink=1  bigtime=1 nrext64=1\nascii-ci=0, ftype=1\n"))
                .containsExactly("-i", "nrext64=0");
        assertThat(FileSystems.withoutNewerFeatures(
                        "bigtime=1 nrext64=1\n =  exchange=1   metadir=0\nascii-ci=0, ftype=1, parent=1\n"))
                .containsExactly("-i", "nrext64=0", "-i", "exchange=0", "-n", "parent=0");
    }
}
