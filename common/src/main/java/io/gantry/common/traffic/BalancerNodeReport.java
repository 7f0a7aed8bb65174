package io.gantry.common.traffic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a {@link BalancerNode}.
 *
 * @param error why it does not serve all listeners; null if it does
 * @param targets those that it has checked
 */
public record BalancerNodeReport(String id, @Nullable String error, List<TargetReport> targets) {}
