/** Cloud Map: namespaces, services and their instances. */
@NullMarked
package io.gantry.control.services.servicediscovery;

import org.jspecify.annotations.NullMarked;
