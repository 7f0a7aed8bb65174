package io.gantry.common.io;

import java.io.IOException;
import java.io.InputStream;

/** A stream that reads single bytes through its method for arrays. */
public abstract class BulkInputStream extends InputStream {
    @Override
    public final int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public abstract int read(byte[] bytes, int offset, int length) throws IOException;
}
