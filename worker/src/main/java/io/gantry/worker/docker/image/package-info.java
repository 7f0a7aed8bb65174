/** Pulls, caches and removes images, and logs in to registries. */
@NullMarked
package io.gantry.worker.docker.image;

import org.jspecify.annotations.NullMarked;
