/** AWS STS: tells clients who they are. Start with {@code StsModule}. */
@NullMarked
package io.gantry.control.services.sts;

import org.jspecify.annotations.NullMarked;
