/** The steps of a node's start: checking ports, finding its group and opening its storage. */
@NullMarked
package io.gantry.control.startup;

import org.jspecify.annotations.NullMarked;
