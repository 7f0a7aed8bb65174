/**
 * Authentication and authorization. {@code Callers} finds the key of a request, and {@code aws.Authorizer} decides by
 * the policies of its principal. The temporary keys of roles carry their claims in the session token, so no node stores
 * them.
 */
@NullMarked
package io.gantry.control.aws.auth;

import org.jspecify.annotations.NullMarked;
