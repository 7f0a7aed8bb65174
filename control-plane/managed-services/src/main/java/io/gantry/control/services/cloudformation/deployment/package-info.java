/** What the API and the controller share: a stack's documents, identity and values. */
@NullMarked
package io.gantry.control.services.cloudformation.deployment;

import org.jspecify.annotations.NullMarked;
