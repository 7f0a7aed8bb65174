package io.gantry.control.kernel.state;

import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** The trust policies or resource policies of one type of resource. Each is the JSON of a policy or a statement. */
public interface PolicyStore {
    /** Visits the policies of an account and region, each after a name for its resource. */
    void forEach(View view, BiConsumer<String, String> visitor);

    /** Changes the policies that a transaction can reach. */
    void edit(Tx tx, UnaryOperator<String> edit);
}
