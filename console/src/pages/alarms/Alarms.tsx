import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page, To } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { condition, loadAlarms } from "./conditions";

export default function Alarms() {
    return (
        <Page title="Alarms">
            <Listing
                label="alarms"
                source={["monitoring", "alarms"]}
                load={loadAlarms}
                id={(alarm) => alarm.AlarmName}
                empty="An alarm watches a metric, and can scale a service, roll a deployment back or call a webhook. Create one with aws cloudwatch put-metric-alarm."
                columns={{
                    Name: (alarm) => <To href={path`/alarms/${alarm.AlarmName}`}>{alarm.AlarmName}</To>,
                    State: (alarm) => <Status of={alarm.StateValue} />,
                    Since: (alarm) => <Time at={alarm.StateUpdatedTimestamp} />,
                    Condition: condition,
                }}
            />
        </Page>
    );
}
