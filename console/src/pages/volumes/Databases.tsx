import { RestoreDatabase } from "../../actions";
import { allPages, call, listAll } from "../../api/calls";
import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page, To } from "../../components/Page";
import { Status, Time } from "../../components/Status";

export function address(endpoint: { Address?: string; Port?: number } | undefined): string | undefined {
    return endpoint && `${endpoint.Address}:${endpoint.Port}`;
}

/** The cache clusters, each with its role in its group and with what it waits for. */
export async function loadCaches() {
    const [clusters, groups, events] = await Promise.all([
        listAll("elasticache", "describeCacheClusters", { ShowCacheNodeInfo: true }, "CacheClusters", "Marker"),
        listAll("elasticache", "describeReplicationGroups", {}, "ReplicationGroups", "Marker"),
        listAll("elasticache", "describeEvents", {}, "Events", "Marker"),
    ]);
    const members = groups.flatMap((group) => group.NodeGroups?.[0]?.NodeGroupMembers ?? []);
    return clusters.map((cache) => ({
        ...cache,
        role: members.find((member) => member.CacheClusterId === cache.CacheClusterId)?.CurrentRole,
        problem: events.find(
            (event) =>
                event.SourceIdentifier === (cache.ReplicationGroupId ?? cache.CacheClusterId) &&
                event.SourceType === (cache.ReplicationGroupId ? "replication-group" : "cache-cluster"),
        )?.Message,
    }));
}

export function DatabaseSnapshots({ instance }: { instance?: string }) {
    return (
        <Listing
            title="DB snapshots"
            label="DB snapshots"
            source={["rds", "snapshots", instance]}
            id={(snapshot) => snapshot.DBSnapshotIdentifier}
            empty="There are no snapshots of instances."
            load={() =>
                listAll("rds", "describeDBSnapshots", { DBInstanceIdentifier: instance }, "DBSnapshots", "Marker")
            }
            columns={{
                Snapshot: (snapshot) => snapshot.DBSnapshotIdentifier,
                Instance: (snapshot) => snapshot.DBInstanceIdentifier,
                Type: (snapshot) => snapshot.SnapshotType,
                Status: (snapshot) => <Status of={snapshot.Status} />,
                Started: (snapshot) => <Time at={snapshot.SnapshotCreateTime} />,
            }}
        />
    );
}

export default function Databases() {
    return (
        <Page title="Databases">
            <Listing
                title="DB instances"
                label="DB instances"
                source={["rds", "instances"]}
                id={(instance) => instance.DBInstanceIdentifier}
                empty="Create one with aws rds create-db-instance."
                load={() => listAll("rds", "describeDBInstances", {}, "DBInstances", "Marker")}
                columns={{
                    Instance: ({ DBInstanceIdentifier: name }) => <To href={path`/databases/${name}`}>{name}</To>,
                    Cluster: (instance) => instance.DBClusterIdentifier,
                    Status: (instance) => <Status of={instance.DBInstanceStatus} />,
                    Engine: (instance) => `${instance.Engine} ${instance.EngineVersion}`,
                    Size: (instance) => `${instance.DBInstanceClass}, ${instance.AllocatedStorage} GiB`,
                    "Multi-AZ": (instance) => (instance.MultiAZ ? "yes" : "no"),
                    Endpoint: (instance) => address(instance.Endpoint),
                    "Restorable to": (instance) => <Time at={instance.LatestRestorableTime} />,
                    Problem: (instance) => instance.StatusInfos?.map((info) => info.Message).join(" "),
                    Actions: (instance) => <RestoreDatabase source={instance} />,
                }}
            />
            <DatabaseSnapshots />
            <Listing
                title="Caches"
                label="caches"
                source={["elasticache", "clusters"]}
                id={(cache) => cache.CacheClusterId}
                empty="Create one with aws elasticache create-replication-group."
                load={loadCaches}
                columns={{
                    Cache: ({ CacheClusterId: name }) => <To href={path`/caches/${name}`}>{name}</To>,
                    "Replication group": (cache) => cache.ReplicationGroupId,
                    Role: (cache) => cache.role,
                    Status: (cache) => <Status of={cache.CacheClusterStatus} />,
                    Size: (cache) => cache.CacheNodeType,
                    Endpoint: (cache) => address(cache.CacheNodes?.[0]?.Endpoint),
                    Problem: (cache) => cache.problem,
                }}
            />
            <Listing
                title="Cache snapshots"
                label="cache snapshots"
                source={["elasticache", "snapshots"]}
                id={(snapshot) => snapshot.SnapshotName}
                empty="There are no snapshots of caches."
                load={() => listAll("elasticache", "describeSnapshots", {}, "Snapshots", "Marker")}
                columns={{
                    Snapshot: (snapshot) => snapshot.SnapshotName,
                    Cache: (snapshot) => snapshot.ReplicationGroupId ?? snapshot.CacheClusterId,
                    Type: (snapshot) => snapshot.SnapshotSource,
                    Status: (snapshot) => <Status of={snapshot.SnapshotStatus} />,
                    Started: (snapshot) => <Time at={snapshot.NodeSnapshots?.[0]?.SnapshotCreateTime} />,
                }}
            />
            <Listing
                title="DynamoDB tables"
                label="tables"
                source={["dynamodb", "tables"]}
                id={(name) => name}
                empty="Create one with aws dynamodb create-table."
                load={() =>
                    allPages(async (ExclusiveStartTableName) => {
                        const page = await call("dynamodb", "listTables", { ExclusiveStartTableName });
                        return [page.TableNames, page.LastEvaluatedTableName];
                    })
                }
                columns={{ Table: (name) => name }}
            />
        </Page>
    );
}
