/** The name server: the resolver of a VPC, and the authoritative listener. */
@NullMarked
package io.gantry.worker.dns;

import org.jspecify.annotations.NullMarked;
