package io.gantry.worker.serviceconnect;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EgressConfigTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void changesGiveTheSameConfigurationAsAFreshStart(long seed) {
        var random = new Random(seed);
        KeyedList<Endpoint> endpoints = KeyedList.empty();
        EgressConfig config = EgressConfig.NONE;
        for (int step = 0; step < 500; step++) {
            String name = "service" + random.nextInt(4);
            endpoints =
                    endpoints.with(name, random.nextInt(20) == 0 ? null : change(endpoints.find(name), name, random));
            if (random.nextInt(3) == 0) {
                continue;
            }
            EgressConfig before = config;
            config = config.next(random.nextInt(5) == 0 ? List.copyOf(endpoints) : endpoints);

            EgressConfig fresh = EgressConfig.NONE.next(endpoints);
            assertThat(config.groups()).as("step %d", step).containsExactlyElementsOf(fresh.groups());
            assertThat(config.listeners())
                    .extracting(EgressConfigTest::withoutPort)
                    .containsExactlyInAnyOrderElementsOf(fresh.listeners().stream()
                            .map(EgressConfigTest::withoutPort)
                            .toList());
            assertThat(config.listeners())
                    .extracting(Listener::port)
                    .containsExactlyInAnyOrderElementsOf(config.ports().ports().values());
            config.ports()
                    .ports()
                    .forEach((key, port) ->
                            assertThat(before.ports().ports().get(key)).isIn(null, port));
            assertThat(config.groups().stream()
                            .mapToLong(group -> group.targets().size())
                            .sum())
                    .isEqualTo(endpoints.stream()
                            .flatMap(each -> each.pools().stream())
                            .mapToLong(pool -> pool.servers().size())
                            .sum());
        }
    }

    private static List<Object> withoutPort(Listener listener) {
        return List.of(listener.arn(), listener.protocol(), listener.attributes(), listener.rules());
    }

    private static Endpoint change(Endpoint old, String name, Random random) {
        Settings settings = old == null || random.nextInt(15) == 0
                ? new Settings(
                        name,
                        random.nextBoolean() ? AppProtocol.HTTP : AppProtocol.TCP,
                        random.nextInt(2),
                        0,
                        "x",
                        null)
                : old.settings();
        KeyedList<Pool> pools = old == null ? KeyedList.empty() : (KeyedList<Pool>) old.pools();
        String id = random.nextBoolean() ? "blue" : "green";
        Pool pool = pools.find(id);
        KeyedList<Server> servers = pool == null ? KeyedList.empty() : (KeyedList<Server>) pool.servers();
        String task = "task" + random.nextInt(5);
        servers = servers.with(
                task, random.nextInt(3) == 0 ? null : new Server(task, "10.0.0.1", 80, random.nextBoolean()));
        Pool next = random.nextInt(10) == 0 ? null : new Pool(id, random.nextInt(2), random.nextInt(2), servers);
        return new Endpoint(new Alias(name, 80), settings, pools.with(id, next));
    }
}
