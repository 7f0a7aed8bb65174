package io.gantry.common.model;

import java.util.regex.Pattern;

/** Identifies an EFS file system in the installation. Each member is a valid file name. */
public record FileSystemKey(String account, String region, String id) {
    /** The attribute of workers on which the shared file system is mounted. */
    public static final String CAPABILITY = "gantry.capability.efs";

    /** The file that the operator creates in the shared directory; an unmounted one lacks it. */
    public static final String MARKER = ".gantry-efs";

    /** The file with which the operator declares that the shared directory is encrypted, at rest and in transit. */
    public static final String ENCRYPTED_MARKER = ".gantry-efs-encrypted";

    /** The attribute of workers that see {@link #ENCRYPTED_MARKER}. */
    public static final String ENCRYPTED = "gantry.capability.efs-encryption";

    /** The attribute of workers that reach the shared directory through a network. */
    public static final String REMOTE = "gantry.capability.efs-remote";

    private static final Pattern NAME = Pattern.compile("[^./\\x00][^/\\x00]*");

    public FileSystemKey {
        for (String name : new String[] {account, region, id}) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("invalid part of a file system's key: " + name);
            }
        }
    }

    /** The file system's root, relative to the shared directory. */
    public String directory() {
        return account + '/' + region + '/' + id;
    }
}
