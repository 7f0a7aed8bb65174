package io.gantry.worker.network;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.patch.KeyedList;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A VPC with its interfaces by owner and by worker. The next version takes time for the change.
 *
 * @param keys the WireGuard key of each interface's worker, by the interface's id
 * @param hosts the workers that have interfaces; the same object until one comes or goes
 */
record IndexedVpc(
        VpcNetwork vpc,
        KeyedList<Interface> byId,
        KeyedList<String> keys,
        KeyedList<Interface> byOwner,
        KeyedList<Host> hosts,
        KeyedList<KeyedList<Interface>> byHost) {

    /** A worker. Two may claim one tunnel, but not one key. */
    record Host(String tunnel, @Nullable String key) {
        private String id() {
            return tunnel + ' ' + key;
        }
    }

    static IndexedVpc of(VpcNetwork vpc) {
        return new IndexedVpc(
                        vpc,
                        KeyedList.empty(),
                        KeyedList.empty(),
                        KeyedList.empty(),
                        KeyedList.empty(),
                        KeyedList.empty())
                .with(vpc);
    }

    /** The index of a later version of the VPC. */
    IndexedVpc with(VpcNetwork next) {
        KeyedList<Interface> ids = next.interfaces() instanceof KeyedList<Interface> keyed
                ? keyed
                : KeyedList.of(next.interfaces(), Interface::id);
        KeyedList<String> nextKeys = next.encryption() == null
                ? KeyedList.empty()
                : KeyedList.of(next.encryption().keys());
        var result = new IndexedVpc(next, ids, nextKeys, byOwner, hosts, byHost);
        Set<String> changed = result.changedSince(this);
        for (String id : changed) {
            Interface old = byId.find(id);
            result = old == null ? result : result.with(hostOf(old), old, false);
        }
        for (String id : changed) {
            Interface now = ids.find(id);
            result = now == null ? result : result.with(result.hostOf(now), now, true);
        }
        return result;
    }

    private IndexedVpc with(Host host, Interface eni, boolean present) {
        KeyedList<Interface> ofHost = on(host).with(eni.id(), present ? eni : null);
        KeyedList<Host> nextHosts = ofHost.isEmpty()
                ? hosts.without(host.id())
                : hosts.find(host.id()) == null ? hosts.with(host.id(), host) : hosts;
        return new IndexedVpc(
                vpc,
                byId,
                keys,
                byOwner.with(eni.task(), present ? eni : null),
                nextHosts,
                byHost.with(host.id(), ofHost.isEmpty() ? null : ofHost));
    }

    /** The ids of the interfaces that were added or removed, have changed, or have another key. */
    Set<String> changedSince(IndexedVpc before) {
        var ids = new TreeSet<String>();
        addChanged(before.byId, byId, ids);
        addChanged(before.keys, keys, ids);
        return ids;
    }

    private static <T> void addChanged(KeyedList<T> before, KeyedList<T> after, Set<String> keys) {
        after.forEachChange(before, (key, value) -> {
            if (!Objects.equals(value, before.find(key))) {
                keys.add(key);
            }
        });
    }

    Host hostOf(Interface eni) {
        return new Host(eni.tunnel(), keys.find(eni.id()));
    }

    KeyedList<Interface> on(Host host) {
        return Objects.requireNonNullElse(byHost.find(host.id()), KeyedList.empty());
    }
}
