/** What HTTP clients share: trusted authorities and name resolution. */
@NullMarked
package io.gantry.common.http;

import org.jspecify.annotations.NullMarked;
