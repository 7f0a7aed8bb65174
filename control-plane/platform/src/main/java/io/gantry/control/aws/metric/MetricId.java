package io.gantry.control.aws.metric;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Identifies a metric in an account and region. The dimensions are sorted by name. */
public record MetricId(String namespace, String name, List<Dimension> dimensions) {
    /** A dimension's name and value. */
    public record Dimension(String name, String value) {}

    public MetricId {
        dimensions = dimensions.stream()
                .sorted(Comparator.comparing(Dimension::name))
                .toList();
    }

    /** Takes the dimensions as alternating names and values. */
    public static MetricId of(String namespace, String name, String... dimensions) {
        var pairs = new ArrayList<Dimension>();
        for (int i = 0; i < dimensions.length; i += 2) {
            pairs.add(new Dimension(dimensions[i], dimensions[i + 1]));
        }
        return new MetricId(namespace, name, pairs);
    }

    public static MetricId of(String namespace, String name, Map<String, String> dimensions) {
        return new MetricId(
                namespace,
                name,
                dimensions.entrySet().stream()
                        .map(e -> new Dimension(e.getKey(), e.getValue()))
                        .toList());
    }
}
