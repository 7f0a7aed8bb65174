package io.gantry.control.services.cloudformation.resource;

/** Fails a resource for good. The message becomes the reason of its event. */
public final class ResourceException extends RuntimeException {
    public ResourceException(String message) {
        super(message);
    }
}
