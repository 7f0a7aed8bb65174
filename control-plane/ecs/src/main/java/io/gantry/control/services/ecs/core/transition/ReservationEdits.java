package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.command.ServiceCommand.Reservation;
import io.gantry.control.services.ecs.core.schedule.Claims;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.state.Claim;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.VolumeSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.function.Predicate;

/** Reserves room for a task while its volume moves off a draining worker, so that no other task takes it meanwhile. */
record ReservationEdits(Transaction edit) {

    /** Bounds how long a move that does not end takes room from others. */
    private static final long MAX_MOVE_MILLIS = Duration.ofHours(6).toMillis();

    /** Returns false if the room has been taken since it was planned. */
    boolean reserve(Service service, Reservation reservation) {
        Worker worker = edit.workerRows().get(reservation.worker());
        TaskVolume volume = reservation.footprint().volume();
        String group = service.key().group();
        if (worker == null
                || Fit.refusal(Claims.kept(worker, group, Claim.MOVE_PRIORITY, edit.nowMillis), reservation.footprint())
                        != null
                || (volume != null && new VolumeSelector(edit.tx, volume).refusal(worker, 0) != null)) {
            return false;
        }
        var claims = new ArrayList<>(worker.claims());
        claims.removeIf(claim -> claim.untilMillis() <= edit.nowMillis);
        claims.add(new Claim(group, reservation.footprint(), Claim.MOVE_PRIORITY, edit.nowMillis + MAX_MOVE_MILLIS));
        edit.workerRows().put(worker.id(), worker.claimed(claims));
        return true;
    }

    /** Ends a service's reservations once it lacks no task, wherever its tasks were placed. */
    void release(Service service, long wantedTasks) {
        if (!service.keepsVolumes() || wantedTasks < service.desiredCount()) {
            return;
        }
        Predicate<Claim> own =
                claim -> claim.isMove() && claim.group().equals(service.key().group());
        edit.before.workers().forEach((id, stored) -> {
            if (stored.claims().stream().anyMatch(own)) {
                Worker worker = edit.worker(id);
                edit.workerRows()
                        .put(
                                id,
                                worker.claimed(worker.claims().stream()
                                        .filter(own.negate())
                                        .toList()));
            }
        });
    }
}
