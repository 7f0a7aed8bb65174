import { useQuery } from "@tanstack/react-query";
import { useParams } from "wouter";
import { Empty } from "../../components/DataTable";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { MetricCharts } from "../services/MetricCharts";
import { singleCharts } from "../services/metrics";
import { address, loadCaches } from "./Databases";

export default function Cache() {
    const { name = "" } = useParams();
    const query = useQuery({ queryKey: ["elasticache", "clusters"], queryFn: loadCaches });
    const cache = query.data?.find((each) => each.CacheClusterId === name);
    const chart = singleCharts("AWS/ElastiCache", { CacheClusterId: name });
    return (
        <Page title={name} parents={[["Databases", "/databases"]]} status={<Status of={cache?.CacheClusterStatus} />}>
            <Loaded query={query}>
                {() =>
                    cache ? (
                        <>
                            <Section title="Details">
                                <Facts
                                    of={{
                                        Endpoint: address(cache.CacheNodes?.[0]?.Endpoint),
                                        Engine: `${cache.Engine} ${cache.EngineVersion}`,
                                        Size: cache.CacheNodeType,
                                        "Replication group": cache.ReplicationGroupId,
                                        Role: cache.role,
                                        Created: <Time at={cache.CacheClusterCreateTime} />,
                                        Problem: cache.problem,
                                    }}
                                />
                            </Section>
                            <MetricCharts
                                specs={[
                                    chart("CPU", "CPUUtilization", "%"),
                                    chart("Connections", "CurrConnections"),
                                    chart("Memory", "DatabaseMemoryUsagePercentage", "%"),
                                ]}
                            />
                        </>
                    ) : (
                        <Empty>There is no cache of this name.</Empty>
                    )
                }
            </Loaded>
        </Page>
    );
}
