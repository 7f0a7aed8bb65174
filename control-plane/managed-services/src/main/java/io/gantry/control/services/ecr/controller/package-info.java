/** Applies lifecycle policies. */
@NullMarked
package io.gantry.control.services.ecr.controller;

import org.jspecify.annotations.NullMarked;
