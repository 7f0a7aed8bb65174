package io.gantry.control.kernel.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Models whose constructors validate or normalize their lists. */
final class ModelPatchTest {
    private static final List<Integer> STORED = List.of(1, 2, 3, 4, 5);

    record Plain(List<Integer> items, List<Integer> optional) {}

    record NonEmpty(List<Integer> items) {
        NonEmpty {
            Check.that(!items.isEmpty(), "no items");
        }
    }

    record Defaulted(List<Integer> items) {
        Defaulted {
            items = items.isEmpty() ? List.of(0) : items;
        }
    }

    @Test
    void onlyNewElementsRemain() {
        var next = new Plain(List.of(9, 1, 2, 8, 4, 5, 7), null);

        ModelPatch patch = ModelPatch.between(new Plain(STORED, STORED), next);

        assertThat(patch.model()).isEqualTo(new Plain(List.of(9, 8, 7), null));
        assertThat(patch.omitted())
                .containsExactly(new ModelPatch.Run("items", 1, 0, 2), new ModelPatch.Run("items", 4, 3, 2));
    }

    @Test
    void aModelThatRejectsTheShortenedListIsNotPatched() {
        assertThat(ModelPatch.between(new NonEmpty(STORED), new NonEmpty(STORED)))
                .isNull();
    }

    @Test
    void aModelThatNormalizesTheShortenedListIsNotPatched() {
        assertThat(ModelPatch.between(new Defaulted(STORED), new Defaulted(STORED)))
                .isNull();
    }

    @Test
    void aRunBeyondTheStoredListDoesNotApply() {
        ModelPatch patch = ModelPatch.between(new Plain(STORED, null), new Plain(STORED, null));

        assertThat(patch.applyTo(new Plain(List.of(1, 2), null))).isNull();
    }
}
