/** Rotates keys on the leader. */
@NullMarked
package io.gantry.control.services.kms.controller;

import org.jspecify.annotations.NullMarked;
