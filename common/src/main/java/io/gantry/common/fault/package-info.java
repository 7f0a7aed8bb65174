/** The faults of chaos experiments, as nodes order them and workers report them. */
@NullMarked
package io.gantry.common.fault;

import org.jspecify.annotations.NullMarked;
