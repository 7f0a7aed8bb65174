/** The web service that the quickstart deploys. */
@NullMarked
package io.gantry.launcher.sample;

import org.jspecify.annotations.NullMarked;
