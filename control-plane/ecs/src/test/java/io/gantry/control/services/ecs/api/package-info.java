/**
 * Tests the operations through the SDK's client, the real dispatcher and the real core, without the network and
 * replication. Start with {@link io.gantry.control.services.ecs.api.ApiFixture}.
 */
@NullMarked
package io.gantry.control.services.ecs.api;

import org.jspecify.annotations.NullMarked;
