/** Runs experiments on the leader. */
@NullMarked
package io.gantry.control.services.fis.controller;

import org.jspecify.annotations.NullMarked;
