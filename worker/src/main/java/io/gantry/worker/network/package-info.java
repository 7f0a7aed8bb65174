/**
 * The data plane of network mode awsvpc: one router namespace for each VPC, joined to those of other workers by VXLAN.
 * {@link io.gantry.worker.network.VpcNetworks} takes the desired state and attaches tasks. The classes named Rules and
 * Commands are pure and render what {@code DataPlane} and {@code Router} apply with {@code ip} and {@code nft}.
 */
@NullMarked
package io.gantry.worker.network;

import org.jspecify.annotations.NullMarked;
