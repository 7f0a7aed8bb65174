package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Names a series, which is a metric with one unit in one account and region. The keys of a region, of a namespace and
 * of a metric each share a prefix.
 */
final class SeriesKeys {
    /** Precedes the keys that a segment repeats without points, so that listing reads little. */
    static final String LISTED = "#";

    private static final char FIELD = '\1';
    private static final char UNIT = '\0';

    private SeriesKeys() {}

    static String of(AccountRegion region, MetricId id, StandardUnit unit) {
        return metric(region, id) + unit;
    }

    /** The prefix of a metric's keys. */
    static String metric(AccountRegion region, MetricId id) {
        var fields = new ArrayList<>(List.of(id.namespace(), id.name()));
        id.dimensions().forEach(dimension -> Collections.addAll(fields, dimension.name(), dimension.value()));
        return prefix(region, fields) + UNIT;
    }

    static String metric(String key) {
        return key.substring(0, key.indexOf(UNIT) + 1);
    }

    /** The prefix of the keys whose namespace, name and dimensions begin with the fields. */
    static String prefix(AccountRegion region, List<String> fields) {
        var key = new StringBuilder(region.toString()).append(FIELD);
        fields.forEach(field ->
                key.append(field.replace(FIELD, ' ').replace(UNIT, ' ')).append(FIELD));
        return key.toString();
    }

    static String region(String key) {
        return key.substring(0, key.indexOf(FIELD));
    }

    static String account(String key) {
        return AccountRegion.parse(region(key)).account();
    }

    static boolean namespaceStartsWith(String key, String prefix) {
        return key.startsWith(prefix, key.indexOf(FIELD) + 1);
    }

    static MetricId id(String key) {
        String[] fields = key.substring(0, key.indexOf(UNIT) - 1).split(String.valueOf(FIELD), -1);
        return MetricId.of(fields[1], fields[2], Arrays.copyOfRange(fields, 3, fields.length));
    }

    static StandardUnit unit(String key) {
        return StandardUnit.fromValue(key.substring(key.indexOf(UNIT) + 1));
    }
}
