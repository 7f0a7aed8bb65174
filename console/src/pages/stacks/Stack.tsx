import { Confirm } from "../../actions/Action";
import { step } from "../../actions/steps";
import { listAll } from "../../api/calls";
import { useCall } from "../../api/queries";
import { DataTable } from "../../components/DataTable";
import { Listing } from "../../components/Listing";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { useLastSegment } from "../../components/useLastSegment";

export default function Stack() {
    const StackName = useLastSegment();
    const query = useCall("cloudformation", "describeStacks", { StackName });
    const stack = query.data?.Stacks?.[0];
    return (
        <Page
            title={StackName}
            parents={[["Stacks", "/stacks"]]}
            status={<Status of={stack?.StackStatus} />}
            actions={
                <Confirm
                    label="Delete"
                    title={`Delete the stack ${StackName}?`}
                    steps={[step("cloudformation", "deleteStack", { StackName })]}
                    next={() => "/stacks"}
                >
                    Its resources are deleted too, unless their DeletionPolicy retains them.
                </Confirm>
            }
        >
            <Section>
                <Loaded query={query}>
                    {() => (
                        <Facts
                            of={{
                                Description: stack?.Description,
                                Reason: stack?.StackStatusReason,
                                Role: stack?.RoleARN,
                                Created: <Time at={stack?.CreationTime} />,
                                ...Object.fromEntries(
                                    stack?.Parameters?.map((each) => [
                                        `Parameter ${each.ParameterKey}`,
                                        each.ParameterValue,
                                    ]) ?? [],
                                ),
                            }}
                        />
                    )}
                </Loaded>
            </Section>
            <Section title="Outputs">
                <DataTable
                    label="outputs"
                    rows={stack?.Outputs}
                    id={(output) => output.OutputKey}
                    empty="The stack has no outputs."
                    columns={{
                        Key: (output) => output.OutputKey,
                        Value: (output) => <span className="break">{output.OutputValue}</span>,
                        Export: (output) => output.ExportName,
                    }}
                />
            </Section>
            <Listing
                title="Events"
                label="events"
                source={["cloudformation", "events", StackName]}
                id={(event) => `${event.LogicalResourceId} ${event.ResourceStatus} ${event.EventId}`}
                empty="Nothing has happened yet."
                load={() => listAll("cloudformation", "describeStackEvents", { StackName }, "StackEvents", "NextToken")}
                columns={{
                    When: (event) => <Time at={event.Timestamp} />,
                    Resource: (event) => event.LogicalResourceId,
                    Status: (event) => <Status of={event.ResourceStatus} />,
                    Reason: (event) => event.ResourceStatusReason,
                }}
            />
            <Listing
                title="Resources"
                label="resources"
                source={["cloudformation", "resources", StackName]}
                id={(resource) => `${resource.LogicalResourceId} ${resource.ResourceType}`}
                empty="The stack has no resources."
                load={() =>
                    listAll(
                        "cloudformation",
                        "listStackResources",
                        { StackName },
                        "StackResourceSummaries",
                        "NextToken",
                    )
                }
                columns={{
                    Resource: (resource) => resource.LogicalResourceId,
                    Type: (resource) => resource.ResourceType,
                    Status: (resource) => <Status of={resource.ResourceStatus} />,
                    Reason: (resource) => resource.ResourceStatusReason,
                    "Physical id": (resource) => <span className="break">{resource.PhysicalResourceId}</span>,
                }}
            />
        </Page>
    );
}
