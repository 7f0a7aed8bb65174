/** Authorized access to repositories, shared by the ECR and OCI APIs. */
@NullMarked
package io.gantry.control.services.ecr.store;

import org.jspecify.annotations.NullMarked;
