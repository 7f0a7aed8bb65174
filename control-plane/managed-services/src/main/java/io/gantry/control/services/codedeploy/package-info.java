/** AWS CodeDeploy, as far as it deploys ECS services. Start with {@code CodeDeployModule}. */
@NullMarked
package io.gantry.control.services.codedeploy;

import org.jspecify.annotations.NullMarked;
