/**
 * Serves the listeners of one load balancer and checks its targets. The entry type is
 * {@link io.gantry.worker.balancer.BalancerServer}; state is confined to one of its
 * {@link io.gantry.worker.balancer.EventLoops}, unless its comment says otherwise.
 *
 * <p>Load balancer attributes in effect: {@code idle_timeout.timeout_seconds}, {@code client_keep_alive.seconds},
 * {@code routing.http2.enabled}, {@code routing.http.preserve_host_header.enabled},
 * {@code routing.http.xff_header_processing.mode}, {@code routing.http.xff_client_port.enabled},
 * {@code routing.http.drop_invalid_header_fields.enabled},
 * {@code routing.http.x_amzn_tls_version_and_cipher_suite.enabled}. Ambiguous framing is rejected whatever
 * {@code routing.http.desync_mitigation_mode} says.
 *
 * <p>Listener attributes in effect: {@code tcp.idle_timeout.seconds}, and every
 * {@code routing.http.response.NAME.header_value}.
 *
 * <p>Target group attributes in effect: {@code load_balancing.algorithm.type}, {@code slow_start.duration_seconds},
 * {@code stickiness.enabled}, {@code stickiness.type} ({@code lb_cookie}, {@code app_cookie}, {@code source_ip}),
 * {@code stickiness.lb_cookie.duration_seconds}, {@code stickiness.app_cookie.cookie_name},
 * {@code stickiness.app_cookie.duration_seconds}, {@code proxy_protocol_v2.enabled},
 * {@code deregistration_delay.connection_termination.enabled},
 * {@code target_health_state.unhealthy.connection_termination.enabled},
 * {@code target_group_health.unhealthy_state_routing.minimum_healthy_targets.count} and {@code .percentage}.
 */
@NullMarked
package io.gantry.worker.balancer;

import org.jspecify.annotations.NullMarked;
