package io.gantry.worker.balancer.core;

/** The attributes that make listeners and target groups behave as the Service Connect proxy. */
public final class ServiceConnectAttributes {
    /** Of a listener: the endpoint's {@code AppProtocol}. It adds no forwarding headers. */
    public static final String PROTOCOL = "service_connect.protocol";

    /** Of a listener of any protocol. */
    public static final String IDLE_TIMEOUT = "tcp.idle_timeout.seconds";

    /** Of a listener: the time from the end of a request to the end of its response. */
    public static final String REQUEST_TIMEOUT = "service_connect.request_timeout.seconds";

    /** Of a target group: it ejects outliers instead of running health checks. */
    public static final String DISCOVERY_NAME = "service_connect.discovery_name";

    private ServiceConnectAttributes() {}
}
