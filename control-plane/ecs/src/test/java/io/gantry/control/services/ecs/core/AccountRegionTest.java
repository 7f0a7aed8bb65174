package io.gantry.control.services.ecs.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Cluster;

class AccountRegionTest {
    private static final AccountRegion HOME = new AccountRegion("us-east-1", "123456789012");
    private static final AccountRegion THERE = new AccountRegion("eu-west-1", "123456789012");

    @Test
    void itIsWrittenAndReadAsText() {
        assertThat(THERE).hasToString("eu-west-1:123456789012");
        assertThat(AccountRegion.parse(THERE.toString())).isEqualTo(THERE);
    }

    @Test
    void regionsAndAccountsHaveNamesThatFitIntoArns() {
        assertThat(AccountRegion.isRegion("us-gov-west-1")).isTrue();
        assertThat(AccountRegion.isRegion("")).isFalse();
        assertThat(AccountRegion.isRegion("eu:west")).isFalse();
        assertThat(AccountRegion.isAccount("000000000000")).isTrue();
        assertThat(AccountRegion.isAccount("12345678901")).isFalse();
    }

    @Test
    void commandsForHomeMeanHomeHoweverTheyAreSent() {
        var fixture = new CoreFixture(1);
        fixture.apply(new Command.Within(HOME, create("direct")));
        assertThat(fixture.state().clusters().get("direct")).isNotNull();
        assertThat(fixture.state().state().regions().size()).isZero();
    }

    @Test
    void timeAndRulesAreThoseOfTheInstallation() {
        var fixture = new CoreFixture(1);
        fixture.apply(new Command.Within(THERE, create("other")));
        fixture.apply(new Command.RaiseLevel(7));
        ClusterState there = fixture.state().in(THERE);
        assertThat(there.level()).isEqualTo(7);
        assertThat(there.nowMillis()).isEqualTo(fixture.state().nowMillis());
        assertThat(there.realm()).extracting("region").isEqualTo("eu-west-1");
        assertThat(fixture.state().everywhere()).hasSize(2);
    }

    @Test
    void whatIsRefusedLeavesNothingBehind() {
        var fixture = new CoreFixture(1);
        Reply reply = fixture.apply(new Command.Within(THERE, new ClusterCommand.DeleteCluster("none")));
        assertThat(reply).isInstanceOf(Reply.Refused.class);
        assertThat(fixture.state().state().regions().size()).isZero();
    }

    private static Command create(String name) {
        return new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName(name).build());
    }
}
