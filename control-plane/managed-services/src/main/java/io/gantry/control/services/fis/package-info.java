/** AWS Fault Injection Service. */
@NullMarked
package io.gantry.control.services.fis;

import org.jspecify.annotations.NullMarked;
