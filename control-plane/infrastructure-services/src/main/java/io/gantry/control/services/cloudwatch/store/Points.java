package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.aws.metric.Histogram;
import io.gantry.control.aws.metric.Statistics;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/** Encodes the points of a series: statistics by their time in milliseconds. */
final class Points {
    private static final int SINGLE = 0;
    private static final int SUMMARY = 1;
    private static final int DISTRIBUTION = 2;

    private Points() {}

    static byte[] encode(SortedMap<Long, Statistics> points) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            long previous = 0;
            for (var point : points.entrySet()) {
                out.writeLong(point.getKey() - previous);
                previous = point.getKey();
                write(point.getValue(), out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(Statistics samples, DataOutputStream out) throws IOException {
        Histogram histogram = samples.histogram();
        boolean single = samples.equals(Statistics.of(samples.sum()));
        out.writeByte(single ? SINGLE : histogram == null ? SUMMARY : DISTRIBUTION);
        out.writeDouble(samples.sum());
        if (!single) {
            out.writeDouble(samples.count());
            out.writeDouble(samples.min());
            out.writeDouble(samples.max());
        }
        if (histogram != null) {
            histogram.write(out);
        }
    }

    static void decode(byte[] bytes, BiConsumer<Long, Statistics> action) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        long time = 0;
        while (in.available() > 0) {
            time += in.readLong();
            int kind = in.readByte();
            double sum = in.readDouble();
            action.accept(time, kind == SINGLE ? Statistics.of(sum) : readStatistics(in, kind, sum));
        }
    }

    private static Statistics readStatistics(DataInputStream in, int kind, double sum) throws IOException {
        return new Statistics(
                in.readDouble(),
                sum,
                in.readDouble(),
                in.readDouble(),
                kind == DISTRIBUTION ? Histogram.read(in) : null);
    }
}
