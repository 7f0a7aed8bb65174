/** The operations of Cloud Map. */
@NullMarked
package io.gantry.control.services.servicediscovery.api;

import org.jspecify.annotations.NullMarked;
