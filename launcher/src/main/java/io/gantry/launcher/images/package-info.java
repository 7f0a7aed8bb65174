/** Builds the images of database and cache engines. */
@NullMarked
package io.gantry.launcher.images;

import org.jspecify.annotations.NullMarked;
