package io.gantry.control.aws.metric;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** Counts non-negative values in buckets whose bounds grow by 4 %. Immutable. */
public final class Histogram {
    /** Above this number, the lowest buckets are merged. */
    public static final int MAX_BUCKETS = 384;

    private static final double LOG_GROWTH = StrictMath.log(1.04);
    private static final short ZERO = Short.MIN_VALUE;

    private final short[] buckets;
    private final double[] counts;

    private Histogram(short[] buckets, double[] counts) {
        this.buckets = buckets;
        this.counts = counts;
    }

    /** A value that occurred {@code count} times. */
    public static Histogram of(double value, double count) {
        short bucket = value <= 0 ? ZERO : (short) Math.round(StrictMath.log(value) / LOG_GROWTH);
        return new Histogram(new short[] {bucket}, new double[] {count});
    }

    public Histogram plus(Histogram other) {
        var merged = new short[size() + other.size()];
        var sums = new double[merged.length];
        int length = 0;
        int i = 0;
        int j = 0;
        while (i < size() || j < other.size()) {
            int left = i < size() ? buckets[i] : Integer.MAX_VALUE;
            int right = j < other.size() ? other.buckets[j] : Integer.MAX_VALUE;
            merged[length] = (short) Math.min(left, right);
            sums[length++] = (left <= right ? counts[i++] : 0) + (right <= left ? other.counts[j++] : 0);
        }
        int first = Math.max(0, length - MAX_BUCKETS);
        for (int low = 0; low < first; low++) {
            sums[first] += sums[low];
        }
        return new Histogram(Arrays.copyOfRange(merged, first, length), Arrays.copyOfRange(sums, first, length));
    }

    /** The number of buckets that are not empty. */
    public int size() {
        return buckets.length;
    }

    /** The middle of a bucket, within 2 % of each of its values. Values ascend with the index. */
    public double value(int index) {
        return buckets[index] == ZERO ? 0 : StrictMath.exp(buckets[index] * LOG_GROWTH);
    }

    public double count(int index) {
        return counts[index];
    }

    public void write(DataOutput out) throws IOException {
        out.writeShort(size());
        for (int i = 0; i < size(); i++) {
            out.writeShort(buckets[i]);
            out.writeDouble(counts[i]);
        }
    }

    public static Histogram read(DataInput in) throws IOException {
        var buckets = new short[in.readUnsignedShort()];
        var counts = new double[buckets.length];
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = in.readShort();
            counts[i] = in.readDouble();
        }
        return new Histogram(buckets, counts);
    }
}
