/** Applies lifecycle rules. */
@NullMarked
package io.gantry.control.services.s3.controller;

import org.jspecify.annotations.NullMarked;
