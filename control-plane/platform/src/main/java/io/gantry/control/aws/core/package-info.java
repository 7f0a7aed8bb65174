/** Pure rules for requests of all services: token buckets and injected faults. */
@NullMarked
package io.gantry.control.aws.core;

import org.jspecify.annotations.NullMarked;
