/**
 * The restic repositories that workers back up to. Services use {@code ResticRepositories}; restic talks to
 * {@code ResticEndpoint}.
 */
@NullMarked
package io.gantry.control.aws.restic;

import org.jspecify.annotations.NullMarked;
