package io.gantry.control.services.engines.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RuntimesTest {
    @ParameterizedTest
    @CsvSource({
        "nodejs24.x, nodejs:24",
        "nodejs26.x, nodejs:26",
        "python3.8, python:3.8",
        "python3.15, python:3.15",
        "java11, java:11",
        "java8.al2, java:8.al2",
        "java11.al2023, java:11.al2023",
        "ruby4.0, ruby:4.0",
        "dotnet10, dotnet:10",
        "provided.al2, provided:al2",
        "provided.al2023, provided:al2023"
    })
    void aRuntimeHasItsImage(String runtime, String image) {
        Engine.Version version = Runtimes.find(runtime);
        assertThat(version.officialImage()).isEqualTo("public.ecr.aws/lambda/" + image);
        assertThat(Engine.Version.parse(image)).isEqualTo(version);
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

    /** A runtime that a later SDK adds must wait for a new feature level, because older nodes cannot start it. */
    @Test
    void thereIsNoRuntimeThatThePreviousReleaseLacks() {
        assertThat(Runtimes.all()).hasSize(31);
    }
}
