/**
 * Measures Gantry beside others that do the same work on the same machine in the same run. Each benchmark is a command
 * below {@link io.gantry.bench.BenchCommand}; what is measured runs in processes of its own.
 */
@NullMarked
package io.gantry.bench;

import org.jspecify.annotations.NullMarked;
