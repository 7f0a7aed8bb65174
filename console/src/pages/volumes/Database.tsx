import type { DBInstance } from "@aws-sdk/client-rds";
import { Alert, Code } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useParams } from "wouter";
import { RestoreDatabase } from "../../actions";
import { call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { useCall } from "../../api/queries";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { Tags } from "../../components/Tags";
import { MetricCharts } from "../services/MetricCharts";
import { singleCharts } from "../services/metrics";
import { address, DatabaseSnapshots } from "./Databases";

const MAX_LOG_LINES = 200;

async function readLog(DBInstanceIdentifier: string): Promise<string> {
    const { DescribeDBLogFiles } = await call("rds", "describeDBLogFiles", { DBInstanceIdentifier });
    const LogFileName = DescribeDBLogFiles?.at(-1)?.LogFileName;
    if (!LogFileName) return "";
    const request = { DBInstanceIdentifier, LogFileName, NumberOfLines: MAX_LOG_LINES };
    return (await call("rds", "downloadDBLogFilePortion", request)).LogFileData ?? "";
}

function Log({ name }: { name: string }) {
    const log = useQuery({ queryKey: ["rds", "log", name], queryFn: () => readLog(name) });
    return (
        <Section title="Log">
            <Loaded query={log}>
                {(text) => (
                    <Code block mah={272} tabIndex={0} role="group" aria-label="Log lines" style={{ overflow: "auto" }}>
                        {text || "The server has written nothing yet."}
                    </Code>
                )}
            </Loaded>
        </Section>
    );
}

function Body({ name, instance }: { name: string; instance: Wire<DBInstance> }) {
    const chart = singleCharts("AWS/RDS", { DBInstanceIdentifier: name });
    const problem = instance.StatusInfos?.map((info) => info.Message).join(" ");
    return (
        <>
            {problem && (
                <Alert role="status" color="orange" className="break">
                    {problem}
                </Alert>
            )}
            <Section title="Details">
                <Facts
                    of={{
                        Endpoint: address(instance.Endpoint),
                        Engine: `${instance.Engine} ${instance.EngineVersion}`,
                        Size: `${instance.DBInstanceClass}, ${instance.AllocatedStorage} GiB`,
                        "Multi-AZ": instance.MultiAZ ? "yes" : "no",
                        Cluster: instance.DBClusterIdentifier,
                        Database: instance.DBName,
                        "Master user": instance.MasterUsername,
                        "Secret with its password": instance.MasterUserSecret?.SecretArn,
                        Zone: instance.AvailabilityZone,
                        "Security groups": instance.VpcSecurityGroups?.map((each) => each.VpcSecurityGroupId).join(
                            ", ",
                        ),
                        "Days of backups": instance.BackupRetentionPeriod,
                        "Restorable to": instance.LatestRestorableTime && <Time at={instance.LatestRestorableTime} />,
                    }}
                />
                <Tags of={instance.TagList?.map(({ Key, Value }) => ({ key: Key, value: Value }))} />
            </Section>
            <MetricCharts
                specs={[
                    chart("CPU", "CPUUtilization", "%"),
                    chart("Connections", "DatabaseConnections"),
                    { ...chart("Free storage", "FreeStorageSpace", " GiB"), divisor: 2 ** 30 },
                ]}
            />
            <Log name={name} />
            <DatabaseSnapshots instance={name} />
        </>
    );
}

export default function Database() {
    const { name = "" } = useParams();
    const query = useCall("rds", "describeDBInstances", { DBInstanceIdentifier: name });
    const instance = query.data?.DBInstances?.[0];
    return (
        <Page
            title={name}
            parents={[["Databases", "/databases"]]}
            status={<Status of={instance?.DBInstanceStatus} />}
            actions={instance && <RestoreDatabase source={instance} />}
        >
            <Loaded query={query}>{() => instance && <Body name={name} instance={instance} />}</Loaded>
        </Page>
    );
}
