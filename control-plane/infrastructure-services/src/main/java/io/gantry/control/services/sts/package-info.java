/** AWS STS: tells clients who they are, and issues the temporary keys of roles. Start with {@code StsModule}. */
@NullMarked
package io.gantry.control.services.sts;

import org.jspecify.annotations.NullMarked;
