package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * No member of a request is ignored. Every member that the model of ECS has is acted on, or kept and shown for a
 * reason, or refused by its name; {@code docs/reference/ecs-api.md} lists them all. It is made by
 *
 * <pre>
 * mvn -pl control-plane/node -am test -Dtest=MembersTest -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dgantry.members=write
 * </pre>
 */
class MembersTest {
    private static final Path TABLE = Path.of("../../docs/reference/ecs-api.md");

    private static final MemberTable MEMBERS = new MemberTable();

    @BeforeAll
    static void tryAll() {
        MEMBERS.fill();
    }

    /**
     * A member that is in no request of {@code requests.json} is refused by name; one that is there makes a difference;
     * and where that can only be seen in descriptions, {@code members.txt} says what acts on it or why nothing does.
     */
    @Test
    void noMemberIsIgnored() {
        assertThat(MEMBERS.problems()).isEmpty();
    }

    @Test
    void theDeclarationsAreTrue() {
        assertThat(MEMBERS.wrongDeclarations()).isEmpty();
    }

    @Test
    void whatIsNotServedIsRefusedByName() {
        var fixture = new ApiFixture();
        assertThat(MemberTable.notServed()).contains("CreateGateway").allSatisfy(operation -> {
            HttpReply reply = fixture.send(operation, "{}".getBytes(StandardCharsets.UTF_8));
            assertThat(reply.status()).isEqualTo(404);
            assertThat(RequestCorpus.text(reply))
                    .contains("UnknownOperationException", "The operation " + operation + " is not supported");
        });
    }

    @Test
    void theTableInTheDocumentationIsTrue() throws IOException {
        assertThat(MEMBERS.text()).isEqualTo(Files.readString(TABLE));
    }

    @Test
    @EnabledIfSystemProperty(named = "gantry.members", matches = "write")
    void write() throws IOException {
        Files.createDirectories(TABLE.getParent());
        Files.writeString(TABLE, MEMBERS.text());
    }
}
