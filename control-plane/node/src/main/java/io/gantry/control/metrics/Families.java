package io.gantry.control.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Groups the samples of one scrape by metric. Labels are alternating names and values. */
final class Families {
    private final Map<String, MetricFamilySamples> byName = new LinkedHashMap<>();

    /** A name that ends with {@code _total} is a counter, any other a gauge. */
    void add(String name, String help, List<String> labels, double value) {
        add(name, "", name.endsWith("_total") ? Collector.Type.COUNTER : Collector.Type.GAUGE, help, labels, value);
    }

    /** Each count includes the lower buckets, and the last bound is infinite. */
    void histogram(String name, String help, List<String> labels, List<Double> bounds, List<Long> counts, double sum) {
        for (int i = 0; i < bounds.size(); i++) {
            add(
                    name,
                    "_bucket",
                    Collector.Type.HISTOGRAM,
                    help,
                    with(labels, "le", Collector.doubleToGoString(bounds.get(i))),
                    counts.get(i).doubleValue());
        }
        add(
                name,
                "_count",
                Collector.Type.HISTOGRAM,
                help,
                labels,
                counts.getLast().doubleValue());
        add(name, "_sum", Collector.Type.HISTOGRAM, help, labels, sum);
    }

    static List<String> with(List<String> labels, String... more) {
        return Stream.concat(labels.stream(), Stream.of(more)).toList();
    }

    private void add(String name, String suffix, Collector.Type type, String help, List<String> labels, double value) {
        var names = new ArrayList<String>();
        var values = new ArrayList<String>();
        for (int i = 0; i < labels.size(); i += 2) {
            names.add(labels.get(i));
            values.add(labels.get(i + 1));
        }
        byName.computeIfAbsent(name, _ -> new MetricFamilySamples(name, type, help, new ArrayList<>()))
                .samples
                .add(new Sample(name + suffix, names, values, value));
    }

    List<MetricFamilySamples> list() {
        return List.copyOf(byName.values());
    }
}
