package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.local.LocalWorker;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A worker loses power, and returns after the duration. */
public final class LoseWorker implements FaultKind {
    @Override
    public String name() {
        return "lose-worker";
    }

    @Override
    public Fault parse(Fields fields) {
        return new Loss(FaultTarget.parse(fields, "worker"));
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        PowerLoss.heal(environment, entry);
    }

    private record Loss(FaultTarget target) implements Fault {
        @Override
        public List<String> services() {
            return target.services();
        }

        @Override
        public void validate(Environment environment) {
            choose(environment).validateEngine();
        }

        private LocalWorker choose(Environment environment) {
            String name = target.name();
            // A worker of the Fargate pool need not be in the experiment's cluster.
            LocalWorker worker = LocalWorker.all(environment.requireLocal()).stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseGet(() -> PowerLoss.local(environment, target.worker(environment)));
            if (!worker.runs()) {
                throw new Failure("Worker %s does not run.".formatted(worker.name()));
            }
            return worker;
        }

        @Override
        public List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal) {
            return PowerLoss.start(environment, List.of(choose(environment)), journal);
        }
    }
}
