/** Rotates secrets. */
@NullMarked
package io.gantry.control.services.secretsmanager.controller;

import org.jspecify.annotations.NullMarked;
