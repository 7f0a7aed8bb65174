package io.gantry.control.services.scheduler.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.services.scheduler.core.ScheduleRow;

/** Encrypts the inputs of schedules. */
public record ScheduleEncryption(FieldCipher cipher) {
    public ScheduleRow encrypt(ScheduleRow row) {
        String input = row.spec().target().input();
        return input == null
                ? row
                : row.withInput(null, cipher.encrypt(input, row.spec().arn()));
    }

    public ScheduleRow decrypt(ScheduleRow row) {
        return row.encryptedInput() == null
                ? row
                : row.withInput(cipher.decrypt(row.encryptedInput(), row.spec().arn()), null);
    }
}
