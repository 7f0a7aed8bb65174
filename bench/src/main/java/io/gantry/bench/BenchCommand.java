package io.gantry.bench;

import picocli.CommandLine.Command;

/** The command {@code gantry bench}. */
@Command(
        name = "bench",
        description = {"Run a benchmark on this machine.", "docs/benchmarks.md describes what each benchmark compares."
        },
        subcommands = {
            RaftBench.class,
            PlacementBench.class,
            ApiBench.class,
            FootprintBench.class,
            FailoverBench.class,
            StartBench.class,
            DeployBench.class,
            ScaleBench.class,
            LogsBench.class,
            MetricsBench.class,
            NetworkBench.class,
            ProxyBench.class,
            RegistryBench.class,
            SnapshotBench.class,
            DatabaseBench.class,
            QueueBench.class,
            FunctionBench.class,
            StackBench.class,
            AutoscaleBench.class
        })
public final class BenchCommand {
    BenchCommand() {}
}
