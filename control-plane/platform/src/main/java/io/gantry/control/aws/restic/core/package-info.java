/** The rows and commands of restic repositories. Pure. */
@NullMarked
package io.gantry.control.aws.restic.core;

import org.jspecify.annotations.NullMarked;
