package io.gantry.control.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** During an upgrade, a leader that cannot read heartbeats would replace running tasks. */
class SerializedFormTest {
    @ParameterizedTest
    @CsvSource({
        "ForgetSession, session",
        "LiveStore$Heartbeat, session node seenAtMillis",
        "LiveStore$MachineHealth, parts atMillis",
        "LiveStore$PartHealth, type status reason updatedAtMillis changedAtMillis",
        "LiveStore$Notice, worker frame",
        "LiveStore$Taken, node tokens"
    })
    void classesKeepTheNamesOfTheFirstRelease(String name, String fields) throws ClassNotFoundException {
        var form = ObjectStreamClass.lookup(Class.forName("io.gantry.control.live." + name));
        assertThat(Stream.of(form.getFields()).map(ObjectStreamField::getName)).contains(fields.split(" "));
    }
}
