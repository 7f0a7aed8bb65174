import { useQuery } from "@tanstack/react-query";
import { DataTable } from "../../components/DataTable";
import { elapsed } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { useLastSegment } from "../../components/useLastSegment";
import { readReport, type Report } from "./reports";
import { Timeline } from "./Timeline";

const verdict = ({ passed }: { passed: boolean }) => <Status of={passed ? "passed" : "failed"} />;

function Details({ report }: { report: Report }) {
    const facts = Object.fromEntries(report.facts.map(({ label, value }) => [label, value]));
    return (
        <>
            <Section>
                <Facts of={{ Started: <Time at={report.startedAt} />, ...facts }} />
            </Section>
            <Section title="Expectations">
                <DataTable
                    label="expectations"
                    rows={report.expectations.map((each, index) => ({ ...each, index }))}
                    id={(each) => `${each.name} ${each.index}`}
                    empty="No expectation was checked."
                    columns={{
                        Expectation: (each) => each.name,
                        Expected: (each) => each.expected,
                        Measured: (each) => each.measured,
                        Result: verdict,
                    }}
                />
            </Section>
            <Timeline report={report} />
            <Section title="Faults">
                <DataTable
                    label="faults"
                    rows={report.faults.map((fault, index) => ({ ...fault, index }))}
                    id={(fault) => `${fault.label} ${fault.index}`}
                    empty="No fault was injected."
                    columns={{
                        From: (fault) => elapsed(fault.from),
                        To: (fault) => elapsed(fault.to),
                        Fault: (fault) => <span className="break">{fault.label}</span>,
                        Recovery: (fault) => <span className="break">{fault.recovery}</span>,
                    }}
                />
            </Section>
        </>
    );
}

export default function Experiment() {
    const stream = useLastSegment();
    const query = useQuery({
        queryKey: ["logs", "experiment", stream],
        queryFn: () => readReport(stream),
        refetchInterval: false,
    });
    return (
        <Page
            title={query.data?.name ?? "Experiment"}
            parents={[["Experiments", "/experiments"]]}
            status={query.data && verdict(query.data)}
        >
            <Loaded query={query}>{(report) => <Details key={stream} report={report} />}</Loaded>
        </Page>
    );
}
