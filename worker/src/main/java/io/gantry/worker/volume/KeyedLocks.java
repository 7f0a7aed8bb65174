package io.gantry.worker.volume;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** A reentrant lock for each key, which exists only while a thread holds or awaits it. */
final class KeyedLocks<K> {
    private record Entry(Lock lock, int users) {}

    private final Map<K, Entry> entries = new ConcurrentHashMap<>();

    void run(K key, Operations.Operation operation) throws IOException, InterruptedException {
        Lock lock = entries.merge(
                        key, new Entry(new ReentrantLock(), 1), (old, _) -> new Entry(old.lock(), old.users() + 1))
                .lock();
        try {
            lock.lockInterruptibly();
            try {
                operation.run();
            } finally {
                lock.unlock();
            }
        } finally {
            entries.computeIfPresent(key, (_, old) -> old.users() == 1 ? null : new Entry(old.lock(), old.users() - 1));
        }
    }

    int size() {
        return entries.size();
    }
}
