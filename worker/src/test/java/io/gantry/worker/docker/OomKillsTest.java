package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OomKillsTest {
    private static final String LOG = """
            [70100.000001] docker0: port 1(veth0c0c) entered disabled state
            [70101.142273] oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=0a0a,mems_allowed=0,oom_memcg=/ecs/t,task_memcg=/ecs/t/0b0b,task=dd,pid=23118,uid=0
            [70102.000001] oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=0c0c,mems_allowed=0,global_oom,task_memcg=/ecstasks.slice/docker-0d0d.scope,task=0c0c,pid=7,uid=0
            """;

    @Test
    void onlyTheContainerOfTheVictimWasKilled() {
        assertThat(OomKills.isLogged("0b0b", LOG)).isTrue();
        assertThat(OomKills.isLogged("0d0d", LOG)).isTrue();
        assertThat(OomKills.isLogged("0a0a", LOG)).isFalse();
        assertThat(OomKills.isLogged("0c0c", LOG)).isFalse();
    }
}
