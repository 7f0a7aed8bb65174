package io.gantry.control.services.cloudwatch.store;

/** Limits each kind of series separately, so that custom metrics cannot displace those of services. */
enum SeriesQuota {
    SERVICE(50_000, 96),
    CONTAINER_INSIGHTS(30_000, 72),
    CUSTOM(10_000, 72);

    /** How many active series an account and region may have. */
    final int maxSeries;

    /** Samples are rejected while the buffer as a whole is larger. */
    final long maxBufferBytes;

    SeriesQuota(int maxSeries, long maxBufferMib) {
        this.maxSeries = maxSeries;
        this.maxBufferBytes = maxBufferMib << 20;
    }

    static SeriesQuota of(String key) {
        if (SeriesKeys.namespaceStartsWith(key, "AWS/")) {
            return SERVICE;
        }
        return SeriesKeys.namespaceStartsWith(key, "ECS/ContainerInsights") ? CONTAINER_INSIGHTS : CUSTOM;
    }
}
