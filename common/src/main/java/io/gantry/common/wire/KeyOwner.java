package io.gantry.common.wire;

/**
 * The owner of a long-term access key.
 *
 * @param type as audit records name it, such as {@code IAMUser}
 * @param id the owner's unique id
 */
public record KeyOwner(String type, String account, String arn, String id) {
    private static final String ROOT = "Root";

    /** The account itself. */
    public static KeyOwner root(String account) {
        return new KeyOwner(ROOT, account, "arn:aws:iam::" + account + ":root", account);
    }

    public boolean isRoot() {
        return type.equals(ROOT);
    }
}
