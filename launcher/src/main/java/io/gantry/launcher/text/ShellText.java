package io.gantry.launcher.text;

/** Writes values as POSIX shell code. */
public final class ShellText {
    private ShellText() {}

    /** One word that the shell does not expand. */
    public static String word(Object value) {
        String text = value.toString();
        return text.matches("[\\w./:+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
