package io.gantry.control.services.engines.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RuntimesTest {
    @ParameterizedTest
    @CsvSource({
        "nodejs24.x, nodejs:24, 3",
        "nodejs26.x, nodejs:26, 4",
        "python3.8, python:3.8, 3",
        "python3.15, python:3.15, 4",
        "java11, java:11, 3",
        "java8.al2, java:8.al2, 3",
        "java11.al2023, java:11.al2023, 4",
        "ruby4.0, ruby:4.0, 4",
        "dotnet10, dotnet:10, 3",
        "provided.al2, provided:al2, 3",
        "provided.al2023, provided:al2023, 3"
    })
    void aRuntimeHasItsImage(String runtime, String image, int level) {
        Engine.Version version = Runtimes.find(runtime);
        assertThat(version.officialImage()).isEqualTo("public.ecr.aws/lambda/" + image);
        assertThat(Engine.Version.parse(image)).isEqualTo(version);
        assertThat(Runtimes.level(version)).isEqualTo(level);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nodejs",
                "nodejs4.3-edge",
                "nodejs14.x",
                "python3.7",
                "java8",
                "dotnetcore3.1",
                "ruby2.7",
                "go1.x",
                "provided",
                "nodejs99.x"
            })
    void aRetiredOrUnknownRuntimeHasNone(String runtime) {
        assertThat(Runtimes.find(runtime)).isNull();
    }

    /** The runtimes of a later SDK must not get the level of these, whose nodes do not know them. */
    @Test
    void level4HasAFixedSetOfRuntimes() {
        assertThat(Runtimes.all()
                        .filter(each -> Runtimes.level(each) == 4)
                        .map(each -> each.engine().id() + ':' + each.major()))
                .containsExactlyInAnyOrder(
                        "nodejs:26",
                        "python:3.15",
                        "java:8.al2023",
                        "java:11.al2023",
                        "java:17.al2023",
                        "ruby:4.0",
                        "dotnet:6");
        assertThat(Runtimes.all().filter(each -> Runtimes.level(each) == 3)).hasSize(24);
    }
}
