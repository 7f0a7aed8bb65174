package io.gantry.worker.docker.connection;

/** A failure of the container engine, with the error name that Amazon's agent uses. */
public final class EngineException extends RuntimeException {
    private final String name;

    /**
     * Makes a named failure.
     *
     * @param name such as {@code CannotCreateVolumeError}
     */
    public EngineException(String name, String message) {
        super(message);
        this.name = name;
    }

    /** The whole text, as it is reported. */
    String text() {
        return name + ": " + getMessage();
    }
}
