import { NativeSelect } from "@mantine/core";
import { useSearchParams } from "wouter";
import { Action } from "../../actions/Action";
import { post } from "../../api/transport";
import { JsonBlock, Listing } from "../../components/Listing";
import { Page } from "../../components/Page";
import { Time } from "../../components/Status";

const MAX_RECORDS = 500;
const RANGES = [
    { value: "10m", label: "Last 10 minutes" },
    { value: "1h", label: "Last hour" },
    { value: "24h", label: "Last day" },
    { value: "168h", label: "Last week" },
];

interface AuditRecord {
    eventID: string;
    eventTime: string;
    eventSource: string;
    eventName: string;
    sourceIPAddress: string;
    errorCode?: string;
    userIdentity: { arn?: string; type: string };
}

async function load(since: string): Promise<AuditRecord[]> {
    const text = await (await post("gantry/audit", { since, last: MAX_RECORDS })).text();
    return text
        .split("\n")
        .filter(Boolean)
        .map((line) => JSON.parse(line) as AuditRecord)
        .reverse();
}

const caller = ({ userIdentity }: AuditRecord) => userIdentity.arn?.split(":").at(-1) ?? userIdentity.type;

export default function Audit() {
    const [parameters, setParameters] = useSearchParams();
    const since = parameters.get("since") ?? "1h";
    return (
        <Page
            title="Audit log"
            actions={
                <NativeSelect
                    aria-label="Time range"
                    data={RANGES}
                    value={since}
                    onChange={(event) => setParameters({ since: event.target.value })}
                />
            }
        >
            <Listing
                title={`The last ${MAX_RECORDS} changes and reads of secrets made through this node`}
                label="records"
                source={["audit", since]}
                load={() => load(since)}
                id={(record) => `${record.eventName} ${caller(record)} ${record.errorCode ?? ""} ${record.eventID}`}
                empty="No call changed anything in this time."
                columns={{
                    When: (record) => <Time at={Date.parse(record.eventTime) / 1000} />,
                    Call: (record) => `${record.eventSource.split(".")[0]}:${record.eventName}`,
                    Caller: caller,
                    From: (record) => record.sourceIPAddress,
                    Result: (record) => record.errorCode ?? "OK",
                    Record: (record) => (
                        <Action label="Show" title={record.eventName} size="compact-sm" wide>
                            <JsonBlock of={record} />
                        </Action>
                    ),
                }}
            />
        </Page>
    );
}
