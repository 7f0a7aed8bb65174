package io.gantry.worker.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The device of a mounted file system. */
record BlockDevice(int major, int minor) {
    static final int SECTOR_BYTES = 512;

    /** The position in the device's file {@code stat}. */
    private static final int SECTORS_WRITTEN = 6;

    static BlockDevice of(Path point) throws IOException {
        long number = (Long) Files.getAttribute(point, "unix:dev");
        return new BlockDevice((int) (number >> 8 & 0xfff), (int) ((number & 0xff) | (number >> 12 & 0xf_ff00)));
    }

    /** Its number within the kernel, which differs from that of stat(2). */
    long kernelNumber() {
        return (long) major << 20 | minor;
    }

    /** Whether {@link #sectorsWritten} grows. The operator can switch that off. */
    boolean countsWrites() throws IOException {
        return read("queue/iostats").equals("1");
    }

    long sectorsWritten() throws IOException {
        return Long.parseLong(read("stat").split(" +", -1)[SECTORS_WRITTEN]);
    }

    private String read(String attribute) throws IOException {
        return Files.readString(Path.of("/sys/dev/block", major + ":" + minor, attribute))
                .strip();
    }
}
