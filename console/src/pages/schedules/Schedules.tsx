import { allPages, call } from "../../api/calls";
import { useCall } from "../../api/queries";
import { shortName } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page } from "../../components/Page";
import { Status } from "../../components/Status";

const resource = (arn: string | undefined) => arn?.split(":").slice(5).join(":");

function Expression({ Name, GroupName }: { Name?: string; GroupName?: string }) {
    const { data, error } = useCall("scheduler", "getSchedule", { Name, GroupName });
    return data ? `${data.ScheduleExpression} ${data.ScheduleExpressionTimezone ?? ""}` : error?.message;
}

function RuleTargets({ Rule }: { Rule?: string }) {
    const { data, error } = useCall("events", "listTargetsByRule", { Rule });
    return (
        data?.Targets?.map((target) => (
            <div key={target.Id}>
                {target.EcsParameters ? `run ${shortName(target.EcsParameters.TaskDefinitionArn)} in ` : ""}
                {resource(target.Arn)}
            </div>
        )) ?? error?.message
    );
}

export default function Schedules() {
    return (
        <Page title="Schedules">
            <Listing
                title="Scheduler"
                label="schedules"
                source={["scheduler", "schedules"]}
                id={(row) => `${row.GroupName}/${row.Name}`}
                empty="Run a task at set times with aws scheduler create-schedule."
                load={() =>
                    allPages((NextToken) =>
                        call("scheduler", "listSchedules", { NextToken }).then((page) => [
                            page.Schedules,
                            page.NextToken,
                        ]),
                    )
                }
                columns={{
                    Name: (row) => row.Name,
                    Group: (row) => row.GroupName,
                    State: (row) => <Status of={row.State} />,
                    When: (row) => <Expression Name={row.Name} GroupName={row.GroupName} />,
                    Target: (row) => resource(row.Target?.Arn),
                }}
            />
            <Listing
                title="EventBridge rules"
                label="rules"
                source={["events", "rules"]}
                id={(rule) => rule.Name}
                empty="React to events, such as a task that stops, with aws events put-rule."
                load={() =>
                    allPages((NextToken) =>
                        call("events", "listRules", { NextToken }).then((page) => [page.Rules, page.NextToken]),
                    )
                }
                columns={{
                    Name: (rule) => rule.Name,
                    State: (rule) => <Status of={rule.State} />,
                    When: (rule) => <span className="break">{rule.ScheduleExpression ?? rule.EventPattern}</span>,
                    Targets: (rule) => <RuleTargets Rule={rule.Name} />,
                }}
            />
            <Listing
                title="Scheduled scaling"
                label="scheduled actions"
                source={["application-autoscaling", "scheduled"]}
                id={(row) => `${row.ResourceId}/${row.ScheduledActionName}`}
                empty="Change a service's bounds at set times with aws application-autoscaling put-scheduled-action."
                load={() =>
                    allPages((NextToken) =>
                        call("application-autoscaling", "describeScheduledActions", {
                            ServiceNamespace: "ecs",
                            NextToken,
                        }).then((page) => [page.ScheduledActions, page.NextToken]),
                    )
                }
                columns={{
                    Name: (row) => row.ScheduledActionName,
                    Service: (row) => row.ResourceId?.replace("service/", ""),
                    When: (row) => `${row.Schedule} ${row.Timezone ?? ""}`,
                    Minimum: (row) => row.ScalableTargetAction?.MinCapacity,
                    Maximum: (row) => row.ScalableTargetAction?.MaxCapacity,
                }}
            />
        </Page>
    );
}
