package io.gantry.control.kernel.state;

/** An immutable record that many rows have in common. Decoding reuses a recent equal instance. */
public interface Interned {}
