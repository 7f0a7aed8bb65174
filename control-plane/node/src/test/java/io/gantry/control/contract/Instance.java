package io.gantry.control.contract;

/**
 * A resource that exists.
 *
 * @param name the name or id that requests use; no unrelated member may have the same text
 */
public record Instance(String name, String arn) {
    /** Replaces this instance in the text of a member. */
    String replaceIn(String text, Instance other) {
        return text.contains(arn) ? text.replace(arn, other.arn) : text.equals(name) ? other.name : text;
    }

    boolean isIn(Object tree) {
        return Models.texts(tree)
                .anyMatch(text -> text.equals(name) || text.endsWith('/' + name) || text.contains(arn));
    }
}
