/**
 * The operations of IAM, by resource. {@link IamOperations} registers them, and {@link IamPermissions} declares what
 * they need.
 */
@NullMarked
package io.gantry.control.services.iam.api;

import org.jspecify.annotations.NullMarked;
