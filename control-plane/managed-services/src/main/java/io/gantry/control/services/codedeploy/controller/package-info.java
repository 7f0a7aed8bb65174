/** Calls the hooks of deployments. */
@NullMarked
package io.gantry.control.services.codedeploy.controller;

import org.jspecify.annotations.NullMarked;
