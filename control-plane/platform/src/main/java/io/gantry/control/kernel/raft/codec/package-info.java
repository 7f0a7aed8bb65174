/** The stored form of commands, replies and rows. */
@NullMarked
package io.gantry.control.kernel.raft.codec;

import org.jspecify.annotations.NullMarked;
