package io.gantry.control.services.iam.core;

/** Something that IAM names by a path and a name. */
public interface Entity {
    /** Unique among the entities of a type in an account, in any letter case. */
    String name();

    /** Starts and ends with a slash. */
    String path();

    /** Differs from that of an earlier entity of the same name. */
    String uniqueId();

    /** The type as it appears in ARNs, such as {@code role}. */
    String type();

    default String arn(String account) {
        return IamState.arn(account, type() + path() + name());
    }
}
