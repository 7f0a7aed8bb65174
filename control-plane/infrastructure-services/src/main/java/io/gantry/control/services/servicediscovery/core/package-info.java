/** The rows and commands of Cloud Map; pure. */
@NullMarked
package io.gantry.control.services.servicediscovery.core;

import org.jspecify.annotations.NullMarked;
