package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.check.Check;
import io.gantry.common.model.HostAccess;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ecs.core.schedule.Criterion.Avoid;
import io.gantry.control.services.ecs.core.schedule.Criterion.PackCpu;
import io.gantry.control.services.ecs.core.schedule.Criterion.PackMemory;
import io.gantry.control.services.ecs.core.schedule.Criterion.SpreadInstances;
import io.gantry.control.services.ecs.core.schedule.Criterion.SpreadOver;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains the placement of a demand: why each container instance of a cluster is rejected, and how the others rank. It
 * uses the planner's own filters and criteria.
 *
 * @param criteria what decides between container instances that would do, the most important first
 * @param verdicts those that would do first, in their order; then those that come nearest
 */
public record Explanation(List<String> criteria, List<Verdict> verdicts) {
    public Explanation {
        criteria = List.copyOf(criteria);
        verdicts = List.copyOf(verdicts);
    }

    /**
     * The result for one container instance.
     *
     * @param rank from 1 on, equal for those between which chance decides; 0 if it will not do
     * @param against why it will not do; one sentence of each kind of reason
     * @param rates what each criterion says of it; empty if it will not do
     */
    public record Verdict(Worker worker, int rank, List<String> against, List<String> rates) {
        public Verdict {
            against = List.copyOf(against);
            rates = List.copyOf(rates);
        }
    }

    /** Container instances that were deregistered are left out. */
    public static Explanation of(ClusterState state, Demand demand) {
        List<Criterion> criteria = Criterion.forPlacing(state, demand);
        // Which of the equal ones chance would choose is of no interest here.
        var ranking = Ranking.forPlacing(criteria, new SplittableRandom(0));
        var filter = new Filter(state, demand);
        var refused = new ArrayList<Worker>();
        state.eachWorkerFor(demand.cluster(), demand.capacity().launchType(), whole -> {
            int priority = demand.preference().priority();
            Worker worker = Claims.kept(whole, demand.group(), priority, state.nowMillis());
            int ofGroup = worker.groups().of(demand.group());
            if (worker.status() == Worker.Status.ACTIVE) {
                ranking.count(worker, ofGroup);
            }
            if (worker.status() == Worker.Status.INACTIVE) {
                return;
            }
            if (filter.refusal(worker) == null) {
                ranking.add(new Candidate(worker, ofGroup));
            } else {
                refused.add(worker);
            }
        });
        var verdicts = new ArrayList<>(ranked(criteria, ranking));
        refused.stream()
                .sorted(Comparator.comparing(
                                (Worker worker) -> filter.refusals(worker).getFirst())
                        .reversed())
                .map(worker -> refused(state, worker, demand, filter))
                .forEach(verdicts::add);
        return new Explanation(criteria.stream().map(Criterion::text).toList(), verdicts);
    }

    private static List<Verdict> ranked(List<Criterion> criteria, Ranking ranking) {
        var verdicts = new ArrayList<Verdict>();
        @Nullable List<Long> before = null;
        int rank = 0;
        for (Candidate next = ranking.poll(); next != null; next = ranking.poll()) {
            Candidate candidate = next;
            List<Long> rates = IntStream.range(0, criteria.size())
                    .mapToObj(i -> ranking.rate(candidate, i))
                    .toList();
            rank = rates.equals(before) ? rank : verdicts.size() + 1;
            before = rates;
            verdicts.add(new Verdict(
                    candidate.worker(),
                    rank,
                    List.of(),
                    IntStream.range(0, criteria.size())
                            .mapToObj(i -> text(criteria.get(i), candidate.worker(), Ranking.plain(rates.get(i))))
                            .toList()));
        }
        return verdicts;
    }

    private static String text(Criterion criterion, Worker worker, long rate) {
        return switch (criterion) {
            case SpreadOver(String attribute) -> {
                String value = worker.attributes().get(attribute);
                yield value == null ? "%d without it, used last".formatted(rate) : "%d in %s".formatted(rate, value);
            }
            case SpreadInstances() -> rate + " here";
            case Avoid avoid -> rate == 0 ? "none here" : "beside " + String.join(", ", avoid.here(worker));
            case Criterion.AvoidFailed _ -> rate == 0 ? "none here" : "failed here";
            case PackCpu() -> rate + " units left";
            case PackMemory() -> rate + " MiB left";
        };
    }

    private static Verdict refused(ClusterState state, Worker worker, Demand demand, Filter filter) {
        Stream<String> reasons =
                filter.refusals(worker).stream().map(reason -> text(reason, worker, demand, state.nowMillis()));
        int priority = demand.preference().priority();
        Stream<String> claims = worker.claims().stream()
                .filter(claim -> claim.holdsFrom(demand.group(), priority, state.nowMillis()))
                .map(claim -> "keeps room for %s, which is of priority %d".formatted(claim.group(), claim.priority()));
        return new Verdict(worker, 0, Stream.concat(reasons, claims).toList(), List.of());
    }

    private static String text(Reason reason, Worker worker, Demand demand, long nowMillis) {
        Footprint needed = demand.footprint();
        return switch (reason) {
            case INACTIVE -> "is " + worker.status();
            case AGENT -> "its agent is not connected";
            case IMPAIRED ->
                "is impaired: "
                        + Check.present(worker.impairment(), worker.id()).reason();
            case FAILING -> Check.present(worker.failedStarts(), worker.id()).describe(nowMillis);
            case ATTRIBUTE -> unmetAttributes(worker, needed);
            case SECURITY_GROUPS, HOST_PORT_FILTER -> NetworkGuarantees.explain(reason, worker);
            case DAEMON -> "does not run all of its managed daemons yet";
            case CONSTRAINT -> "is not a member of " + unmetConstraints(worker, demand);
            case DISTINCT_INSTANCE ->
                "has %d of the group %s already, and they want machines of their own"
                        .formatted(worker.groups().of(demand.group()), demand.group());
            case PORTS -> "has the ports " + takenPorts(worker, needed) + " taken";
            case MEMORY ->
                "has %d MiB of memory free, %d are needed"
                        .formatted(worker.free().memoryMib(), needed.resources().memoryMib());
            case CPU ->
                "has %d CPU units free, %d are needed"
                        .formatted(worker.free().cpuUnits(), needed.resources().cpuUnits());
            case GPU ->
                "has %d GPUs free, %d are needed".formatted(worker.freeGpus().size(), needed.gpus());
            default -> reason.sentence();
        };
    }

    private static String unmetConstraints(Worker worker, Demand demand) {
        return Constraints.of(demand.constraints()).memberOf().stream()
                .filter(query -> !query.matches(worker))
                .map(query -> "\"" + query + "\"")
                .collect(Collectors.joining(", "));
    }

    private static String takenPorts(Worker worker, Footprint needed) {
        return needed.ports().stream()
                .filter(worker::taken)
                .map(HostPort::toString)
                .collect(Collectors.joining(", "));
    }

    private static String unmetAttributes(Worker worker, Footprint needed) {
        var missing = new ArrayList<>(needed.attributes());
        missing.removeIf(each -> Fit.meets(worker, each));
        var sentences = new ArrayList<String>();
        for (HostAccess access : HostAccess.values()) {
            if (missing.remove(access.requirement())) {
                sentences.add(access.prohibition());
            }
        }
        String lacking = ", and the principal that launched the task lacks " + HostConfinement.ACTION;
        if (missing.remove(HostConfinement.DEDICATED)) {
            sentences.add("shares its machine with a node or is in the Fargate pool" + lacking);
        }
        if (missing.remove(HostConfinement.ISOLATED)) {
            sentences.add("runs tasks as host processes" + lacking);
        }
        if (!missing.isEmpty()) {
            missing.replaceAll(
                    each -> each.equals(VpcNetwork.MODE_ATTRIBUTE) ? each + " (it does not support awsvpc)" : each);
            sentences.add("lacks the attributes " + String.join(", ", missing));
        }
        return String.join("; ", sentences);
    }
}
