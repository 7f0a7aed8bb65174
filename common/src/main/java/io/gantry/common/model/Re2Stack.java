package io.gantry.common.model;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** RE2/J can recurse once for each instruction, and 5,000 compiled frames exceed a 1 MiB stack. */
public final class Re2Stack {
    /** Address space; only the pages that a match reaches are allocated. */
    private static final long STACK_BYTES = 256L << 20;

    private Re2Stack() {}

    /** Runs a match, and again on a larger stack if the caller's overflows. */
    public static boolean match(BooleanSupplier match) {
        try {
            return match.getAsBoolean();
        } catch (StackOverflowError tooDeep) {
            return CompletableFuture.supplyAsync(
                            match::getAsBoolean, Thread.ofPlatform().daemon().stackSize(STACK_BYTES)::start)
                    .join();
        }
    }
}
