import { Code } from "@mantine/core";
import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page, To } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { listRuns } from "./reports";
import { RunningExperiments } from "./RunningExperiments";

export default function Experiments() {
    return (
        <Page title="Experiments">
            <RunningExperiments />
            <Listing
                label="experiments"
                source={["logs", "experiments"]}
                id={(run) => run.stream}
                empty={
                    <>
                        An experiment sends requests to your service, injects faults such as the loss of a zone, and
                        checks errors, latency and the time to recover.
                        <br />
                        Run one with <Code>gantry chaos run FILE</Code>, and its result appears here.
                    </>
                }
                load={listRuns}
                columns={{
                    Name: (run) => <To href={path`/experiments/${run.stream}`}>{run.name || "unnamed"}</To>,
                    Finished: (run) => <Time at={run.at} />,
                    Verdict: (run) => <Status of={run.verdict} />,
                }}
            />
        </Page>
    );
}
