package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.PolicyStore;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * The policies in the models of plain resources.
 *
 * @param editAll applies an edit to each policy of a model
 */
record ModelPolicies<M>(ResourceType<M> type, BiFunction<M, UnaryOperator<String>, M> editAll) implements PolicyStore {
    @Override
    public void forEach(View view, BiConsumer<String, String> visitor) {
        view.get(type.table()).forEach((id, row) -> {
            var _ = editAll.apply(row.model(), text -> {
                visitor.accept(type.reference(id), text);
                return text;
            });
        });
    }

    @Override
    public void edit(Tx tx, UnaryOperator<String> edit) {
        tx.get(type.table()).forEach((_, row) -> {
            M edited = editAll.apply(row.model(), edit);
            if (!edited.equals(row.model())) {
                tx.put(type.table(), row.withModel(edited).stored(tx.sequence(), row.createdAtMillis()));
            }
        });
    }
}
