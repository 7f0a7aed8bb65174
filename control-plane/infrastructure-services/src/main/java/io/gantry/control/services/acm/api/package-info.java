/** The operations of Certificate Manager, and the parsing of certificates and keys. */
@NullMarked
package io.gantry.control.services.acm.api;

import org.jspecify.annotations.NullMarked;
