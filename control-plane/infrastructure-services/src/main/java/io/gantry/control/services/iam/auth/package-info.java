/** Turns IAM's users and roles into the principals of requests. Start with {@code IamPrincipals}. */
@NullMarked
package io.gantry.control.services.iam.auth;

import org.jspecify.annotations.NullMarked;
