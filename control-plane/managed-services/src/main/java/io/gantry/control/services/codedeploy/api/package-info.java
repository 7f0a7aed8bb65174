/** The operations of CodeDeploy, which are translated into ECS deployments. */
@NullMarked
package io.gantry.control.services.codedeploy.api;

import org.jspecify.annotations.NullMarked;
