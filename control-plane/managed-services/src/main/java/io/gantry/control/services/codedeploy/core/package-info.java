/** The rows and commands of CodeDeploy; pure. */
@NullMarked
package io.gantry.control.services.codedeploy.core;

import org.jspecify.annotations.NullMarked;
