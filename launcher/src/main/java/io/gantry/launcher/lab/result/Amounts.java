package io.gantry.launcher.lab.result;

import java.math.BigDecimal;
import java.math.MathContext;
import org.jspecify.annotations.Nullable;

/** Formats the numbers of a result, alike in the terminal and in the report. */
public final class Amounts {
    private Amounts() {}

    /** The value is null for a recovery that did not happen. */
    public static String amount(@Nullable Double value, String unit) {
        if (value == null) {
            return "not reached";
        }
        return BigDecimal.valueOf(value)
                        .round(new MathContext(value < 100 ? 3 : 4))
                        .stripTrailingZeros()
                        .toPlainString()
                + (unit.equals("%") ? "" : " ")
                + unit;
    }
}
