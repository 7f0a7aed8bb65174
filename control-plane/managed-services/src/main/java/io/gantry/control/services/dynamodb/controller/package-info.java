/** Reconciles the rows of tables with their engine. */
@NullMarked
package io.gantry.control.services.dynamodb.controller;

import org.jspecify.annotations.NullMarked;
