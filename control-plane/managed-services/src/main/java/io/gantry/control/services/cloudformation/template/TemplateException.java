package io.gantry.control.services.cloudformation.template;

/** Rejects a template or its parameters. The message is that of the ValidationError. */
public final class TemplateException extends RuntimeException {
    public TemplateException(String message) {
        super(message);
    }

    static TemplateException format(String problem) {
        return new TemplateException("Template format error: " + problem);
    }

    static TemplateException format(String place, String problem) {
        return format("[" + place + "] " + problem);
    }

    static TemplateException error(String place, String problem) {
        return new TemplateException("Template error: %s [%s]".formatted(problem, place));
    }
}
