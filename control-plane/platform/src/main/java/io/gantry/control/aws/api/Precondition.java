package io.gantry.control.aws.api;

import io.gantry.control.aws.Scope;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Rejects a request because of a member's value or of the state, unless the operator has waived that. The handler of a
 * waived request sees it unchanged.
 *
 * @param path the member that makes the promise
 * @param waiver the member's own, or a name that a {@link ServiceModule} can waive
 * @param violation gives sentences that say what is wrong and how to fix it, or null. The request is not yet validated
 */
record Precondition(String path, String waiver, BiFunction<Scope, SdkPojo, @Nullable String> violation) {}
