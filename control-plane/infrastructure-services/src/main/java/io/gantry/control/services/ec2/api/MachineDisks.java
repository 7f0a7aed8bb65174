package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import software.amazon.awssdk.core.SdkPojo;

/** Rejects the encryption of a machine's disks, which its provider supplies as they are. */
public final class MachineDisks {
    private MachineDisks() {}

    /** Declares the member of an operation that lists block device mappings. */
    public static <Q extends SdkPojo> Operation<Q> unencrypted(Operation<Q> operation, String mappings) {
        String path = mappings + ".Ebs.Encrypted";
        return operation.rejectsIf(
                path,
                "false",
                operation.waiverOf("EncryptedBlockDevices"),
                (_, request) -> RequestMembers.isSet(request, path)
                        ? "Gantry does not encrypt the disks of machines. Let your machine provider do that, and remove Encrypted."
                        : null);
    }
}
