package io.gantry.common.wire;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test whose length comes from {@link Fuzzer#rounds}. It runs briefly in the default suite, and longer in the
 * suite {@code fuzz}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("default")
@Tag("fuzz")
public @interface Fuzzing {}
