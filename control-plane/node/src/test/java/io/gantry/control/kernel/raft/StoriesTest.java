package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a log of each feature level still means what it meant to the release that wrote it. The replies and rows
 * in {@code formats/RELEASE/stories.txt} come from that release's own jars.
 *
 * <p>A new {@link Feature} needs a {@link Story} that shows it in the file of this release, and the same in that of the
 * previous one. Append its title and commands to both files, and let each release fill in the rest:
 *
 * <pre>
 * mvn -pl control-plane/node -am test -Dtest=StoriesTest#record -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dgantry.stories=RELEASE -Dgantry.distribution=DIRECTORY
 * </pre>
 *
 * <p>{@code ./gantry build} prints the directory of this release, and {@code scripts/build-old-release.sh} builds an
 * earlier one.
 */
@Isolated("moves features to other levels")
class StoriesTest {
    /** The members that later releases store at every level, by the release that lacked them. */
    private static final Map<String, Set<String>> ADDED_MEMBERS = Map.of("0.1.0", Set.of("detail"));

    static List<Format> releases() {
        return FormatsTest.formats()
                .filter(each -> Files.exists(each.stories()))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aLogMeansWhatItMeantToItsRelease(Format release) throws Exception {
        List<Story> stories = Story.read(release.stories());
        assertThat(stories).isNotEmpty();
        for (Story story : stories) {
            assertThat(meaning(release, Replay.OWN.apply(story)))
                    .as(story.title())
                    .containsExactlyElementsOf(meaning(release, story));
        }
    }

    /** A gate that is removed, or that tests for another level, has at least one of these two effects. */
    @ParameterizedTest
    @EnumSource
    void aStoryFailsIfAFeatureBeginsAtAnotherLevel(Feature feature) throws Exception {
        FeatureLevel since = feature.since();
        Field level = Feature.class.getDeclaredField("since");
        level.setAccessible(true);
        try {
            for (FeatureLevel other : FeatureLevel.values()) {
                if (Math.abs(other.number() - since.number()) == 1) {
                    level.set(feature, other);
                    assertThat(anyStoryFails(feature))
                            .as("a story fails if %s begins at %s; see this class for how to add one", feature, other)
                            .isTrue();
                }
            }
        } finally {
            level.set(feature, since);
        }
    }

    private static boolean anyStoryFails(Feature feature) throws IOException, ReflectiveOperationException {
        for (Format release : releases()) {
            for (Story story : Story.read(release.stories())) {
                if (story.title().contains(feature.name())
                        && !meaning(release, Replay.OWN.apply(story)).equals(meaning(release, story))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<String> meaning(Format release, Story story) {
        return story.meaning(ADDED_MEMBERS.getOrDefault(release.name(), Set.of()));
    }

    @Test
    @EnabledIfSystemProperty(named = "gantry.stories", matches = ".+")
    void record() throws Exception {
        Path file = FormatsTest.format(System.getProperty("gantry.stories")).stories();
        Replay release = Replay.of(Path.of(System.getProperty("gantry.distribution")));
        var recorded = new ArrayList<Story>();
        for (Story story : Story.read(file)) {
            recorded.add(release.apply(story));
        }
        assertThat(recorded).isNotEmpty();
        Story.write(file, recorded);
    }
}
