/** The operations of FIS. */
@NullMarked
package io.gantry.control.services.fis.api;

import org.jspecify.annotations.NullMarked;
