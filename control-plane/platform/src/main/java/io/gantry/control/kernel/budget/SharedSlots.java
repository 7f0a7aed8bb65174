package io.gantry.control.kernel.budget;

import io.gantry.control.kernel.state.FairShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A semaphore that gives each account its {@link FairShare}, and serves its waiters in order. */
public final class SharedSlots {
    private record Waiter(FairShare share, String account, int count, CountDownLatch granted) {
        /** Without reserves all wait in one queue, so that small requests cannot starve large ones. */
        String queue() {
            return share.accounts().size() == 1 ? FairShare.NO_ACCOUNT : account;
        }
    }

    private final int capacity;
    private final int minReserve;
    private final Map<String, Long> held = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private int total;

    public SharedSlots(int capacity) {
        this(capacity, 1);
    }

    /** For slots of which one caller needs up to {@code minReserve} at a time. */
    public SharedSlots(int capacity, int minReserve) {
        this.capacity = capacity;
        this.minReserve = minReserve;
    }

    /** Takes one slot for one of the accounts, without waiting. */
    public boolean tryAcquire(Set<String> accounts, String account) {
        return take(new FairShare(capacity, accounts, minReserve), account, 1);
    }

    /** Takes some slots; false after the timeout, or if the thread is interrupted. */
    public boolean acquire(Set<String> accounts, String account, int count, Duration timeout) {
        var waiter = new Waiter(new FairShare(capacity, accounts, minReserve), account, count, new CountDownLatch(1));
        synchronized (this) {
            waiters.add(waiter);
            grant();
        }
        try {
            if (waiter.granted().await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return true;
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            boolean grantedMeanwhile = !waiters.remove(waiter);
            grant();
            return grantedMeanwhile;
        }
    }

    public synchronized void release(String account, int count) {
        add(account, -count);
        grant();
    }

    /** Whether this many slots are free, so that only its share can deny them to an account. */
    public synchronized boolean hasFree(int count) {
        return total + count <= capacity;
    }

    private void grant() {
        var blocked = new HashSet<String>();
        for (var each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            if (!blocked.contains(waiter.queue()) && take(waiter.share(), waiter.account(), waiter.count())) {
                each.remove();
                waiter.granted().countDown();
            } else {
                blocked.add(waiter.queue());
            }
        }
    }

    private synchronized boolean take(FairShare share, String account, int count) {
        if (share.isContended((long) total + count) && share.room(account, held) < count) {
            return false;
        }
        add(account, count);
        return true;
    }

    private void add(String account, int count) {
        total += count;
        held.merge(account, (long) count, Long::sum);
    }
}
