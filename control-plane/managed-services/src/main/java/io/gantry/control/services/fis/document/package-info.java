/** Validates templates, filters descriptions and writes log records, all of which are JSON. Pure. */
@NullMarked
package io.gantry.control.services.fis.document;

import org.jspecify.annotations.NullMarked;
