package io.gantry.control.aws.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultDrawTest {
    private static final int REQUESTS = 10_000;

    private static RequestFault fault(String id, @Nullable String error, double rate, long delay) {
        return new RequestFault(id, "*", error, rate, delay / 2, delay, null, 0, false, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "RunTask,,false,RunTask,web,false,1,true",
        "RunTask,,false,StopTask,web,false,1,false",
        "Describe*,,false,DescribeTasks,web,false,1,true",
        "Describe*,,false,ListTasks,web,false,1,false",
        "*,,false,ListTasks,,false,1,true",
        "ecs:TagResource,,false,TagResource,,false,1,true",
        "logs:TagResource,,false,TagResource,,false,1,false",
        "ecs:*,,false,TagResource,,false,1,true",
        "logs:*,,false,TagResource,,false,1,false",
        "e*,,false,TagResource,,false,1,false",
        "*,web,false,ListTasks,web,false,1,true",
        "*,web,false,ListTasks,shop,false,1,false",
        "*,web,false,TagResource,,false,1,false",
        "*,,false,SubmitTaskStateChange,,true,1,false",
        "*,,true,SubmitTaskStateChange,,true,1,true",
        "*,,false,RunTask,,false,1000,false"
    })
    void onlyRequestsThatAreMeantCanBeHit(
            String operation,
            @Nullable String cluster,
            boolean agents,
            String asked,
            @Nullable String about,
            boolean byAgent,
            long now,
            boolean meant) {
        var fault = new RequestFault("f", operation, "X", 1, 0, 0, cluster, 0, agents, 1_000);
        var target = new FaultDraw.Target("ecs", asked, about, byAgent);
        assertThat(FaultDraw.candidates(Stream.of(fault), target, now).count()).isEqualTo(meant ? 1 : 0);
    }

    @Test
    void theShareOfRequestsThatAreHitIsTheRate() {
        var random = new Random(7);
        List<RequestFault> faults = List.of(fault("a", "X", 0.2, 0));
        int hit = 0;
        for (int i = 0; i < REQUESTS; i++) {
            hit += FaultDraw.of(faults, random).size();
        }
        assertThat(hit).isBetween(REQUESTS * 19 / 100, REQUESTS * 21 / 100);
    }

    @Test
    void aRequestFailsInOneWayAndWaitsForAll() {
        RequestFault slow = fault("a", null, 1, 100);
        RequestFault first = fault("b", "X", 1, 0);
        RequestFault second = fault("c", "Y", 1, 10_000);
        RequestFault slower = fault("d", null, 1, 50);
        var random = new Random(7);
        List<RequestFault> hit = FaultDraw.of(List.of(slow, first, second, slower), random);
        assertThat(hit).containsExactly(slow, first, slower);
        var delays = new ArrayList<Long>();
        for (int i = 0; i < REQUESTS; i++) {
            delays.add(FaultDraw.delayMillis(hit, random));
        }
        assertThat(delays).allMatch(delay -> delay >= 75 && delay <= 150).contains(75L, 150L);
    }
}
