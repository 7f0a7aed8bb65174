package io.gantry.control.kernel.state;

/** The value of tables that are sets. */
public enum Present {
    YES
}
