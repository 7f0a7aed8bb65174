import { useQuery } from "@tanstack/react-query";
import { call } from "../../api/calls";
import { Empty } from "../../components/DataTable";
import { Listing } from "../../components/Listing";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { useLastSegment } from "../../components/useLastSegment";
import { condition, loadAlarms } from "./conditions";

export default function Alarm() {
    const AlarmName = useLastSegment();
    const query = useQuery({ queryKey: ["monitoring", "alarm", AlarmName], queryFn: () => loadAlarms([AlarmName]) });
    return (
        <Page title={AlarmName} parents={[["Alarms", "/alarms"]]} status={<Status of={query.data?.[0]?.StateValue} />}>
            <Section>
                <Loaded query={query}>
                    {([alarm]) =>
                        alarm ? (
                            <Facts
                                of={{
                                    Condition: condition(alarm),
                                    Reason: alarm.StateReason,
                                    Since: <Time at={alarm.StateUpdatedTimestamp} />,
                                    Description: alarm.AlarmDescription,
                                    Namespace: alarm.Namespace,
                                    Dimensions:
                                        alarm.Dimensions?.map(({ Name, Value }) => `${Name}=${Value}`).join(", ") ||
                                        undefined,
                                    Period: alarm.Period && `${alarm.Period} s`,
                                    "Missing data": alarm.TreatMissingData,
                                    Actions: alarm.ActionsEnabled
                                        ? alarm.AlarmActions?.join(", ") || "none"
                                        : "disabled",
                                }}
                            />
                        ) : (
                            <Empty>There is no such alarm.</Empty>
                        )
                    }
                </Loaded>
            </Section>
            <Listing
                title="History"
                label="changes"
                source={["monitoring", "history", AlarmName]}
                id={(item) => `${item.Timestamp} ${item.HistorySummary}`}
                empty="Nothing has happened yet."
                load={async () =>
                    (
                        await call("monitoring", "describeAlarmHistory", {
                            AlarmName,
                            AlarmTypes: ["MetricAlarm", "CompositeAlarm"],
                            MaxRecords: 100,
                        })
                    ).AlarmHistoryItems
                }
                columns={{
                    When: (item) => <Time at={item.Timestamp} />,
                    Type: (item) => item.HistoryItemType,
                    What: (item) => item.HistorySummary,
                }}
            />
        </Page>
    );
}
