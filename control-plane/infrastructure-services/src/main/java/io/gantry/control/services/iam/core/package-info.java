/**
 * The rows of IAM, which {@link IamState} declares. {@link IamPolicies} finds the policies that apply to a user or
 * role.
 */
@NullMarked
package io.gantry.control.services.iam.core;

import org.jspecify.annotations.NullMarked;
