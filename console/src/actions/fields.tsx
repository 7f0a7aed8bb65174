import { MultiSelect, NativeSelect, Select, SimpleGrid, type SelectProps } from "@mantine/core";
import { isInRange, matches, type UseFormReturnType } from "@mantine/form";
import { useDidUpdate } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { allPages, call } from "../api/calls";
import { useCall } from "../api/queries";
import { ApiError } from "../api/transport";
import { shortName } from "../components/format";

export const validPort = isInRange({ min: 1, max: 65_535 }, "Enter a port.");
export const validPath = matches(/^\s*\//, "Enter a path that begins with /.");
export const validName = matches(/^[\w-]{1,255}$/, "Use 1 to 255 letters, digits, hyphens and underscores.");

/** Chooses an active revision, of one family if it is given. */
export function DefinitionSelect({ family, ...props }: SelectProps & { family?: string }) {
    const { data, error } = useQuery({
        queryKey: ["ecs", "revisionChoices", family],
        refetchInterval: false,
        queryFn: () =>
            allPages(
                (nextToken) =>
                    call("ecs", "listTaskDefinitions", { familyPrefix: family, sort: "DESC", nextToken }).then(
                        (page) => [page.taskDefinitionArns, page.nextToken],
                    ),
                2_000,
            ),
    });
    return (
        <Select
            label="Task definition"
            placeholder="Choose a revision"
            searchable
            allowDeselect={false}
            limit={100}
            nothingFoundMessage="Register a task definition first."
            data={[...new Set([...(data ?? []).map(shortName), ...(props.value ? [props.value] : [])])]}
            {...props}
            error={error?.message ?? props.error}
        />
    );
}

/** Where the tasks of a new service or a RunTask go. */
export interface Placement {
    cluster: string;
    definition: string;
    launchType: string;
    vpc: string;
    subnets: string[] | null;
    groups: string[];
}

export function initialPlacement(cluster = ""): Placement {
    return { cluster, definition: "", launchType: "", vpc: "", subnets: null, groups: [] };
}

export const placementRules = {
    definition: (name: string) => (name ? null : "Choose a task definition."),
    subnets: (ids: string[] | null) => (ids?.length === 0 ? "Choose a subnet." : null),
};

function useDefinition(name: string) {
    const { data, error } = useCall("ecs", "describeTaskDefinition", name ? { taskDefinition: name } : undefined);
    // A query without data forgets its error during each poll.
    const [last, setLast] = useState<{ name: string; error: Error }>();
    if (error && error !== last?.error) setLast({ name, error });
    return { definition: data?.taskDefinition, failure: last?.name === name ? last.error : undefined };
}

/** Fills in what the user has not chosen: the first cluster, the default VPC and all its subnets. */
export function usePlacement(values: Placement) {
    const clusters = useCall("ecs", "listClusters", {}).data?.clusterArns?.map(shortName) ?? [];
    const { definition, failure } = useDefinition(values.definition);
    const vpcs = useCall("ec2", "describeVpcs", {}).data?.Vpcs ?? [];
    const vpc = vpcs.find((each) => (values.vpc ? each.VpcId === values.vpc : each.IsDefault)) ?? vpcs[0];
    const inVpc = vpc && { Filters: [{ Name: "vpc-id", Values: [vpc.VpcId ?? ""] }] };
    const allSubnets = useCall("ec2", "describeSubnets", inVpc).data?.Subnets ?? [];
    const allGroups = useCall("ec2", "describeSecurityGroups", inVpc).data?.SecurityGroups ?? [];
    const subnets = values.subnets ?? allSubnets.slice(0, 16).map((each) => each.SubnetId ?? "");
    const awsvpc = definition?.networkMode === "awsvpc";
    const isPublic = allSubnets.every((each) => each.MapPublicIpOnLaunch || !subnets.includes(each.SubnetId ?? ""));
    const launchType = (values.launchType ||
        (definition?.requiresCompatibilities?.includes("FARGATE") ? "FARGATE" : "EC2")) as
        "FARGATE" | "EC2" | "EXTERNAL";
    return {
        clusters,
        definition,
        denied: failure instanceof ApiError && failure.denied,
        /** Why there is no definition. */
        problem: definition ? undefined : (failure?.message ?? "The definition is still loading."),
        vpcs,
        vpc,
        allSubnets,
        allGroups,
        subnets,
        awsvpc,
        launchType,
        cluster: values.cluster || (clusters[0] ?? "default"),
        network: (groups: string[]) =>
            awsvpc
                ? {
                      awsvpcConfiguration: {
                          subnets,
                          securityGroups: groups.length ? groups : undefined,
                          assignPublicIp: isPublic && launchType === "FARGATE" ? ("ENABLED" as const) : undefined,
                      },
                  }
                : undefined,
    };
}

export type ResolvedPlacement = ReturnType<typeof usePlacement>;

export function PlacementFields<V extends Placement>({
    form: own,
    of,
    network = of.awsvpc,
}: {
    form: UseFormReturnType<V>;
    of: ResolvedPlacement;
    network?: boolean;
}) {
    const form = own as unknown as UseFormReturnType<Placement>;
    // An empty choice that is hidden would fail validation without a visible error.
    useEffect(() => {
        if (!network && form.values.subnets?.length === 0) form.setFieldValue("subnets", null);
    }, [network, form]);
    useDidUpdate(() => {
        if (form.errors.definition) form.setFieldError("definition", of.problem);
    }, [of.problem]);
    return (
        <>
            <SimpleGrid cols={{ sm: 3 }}>
                <NativeSelect
                    label="Cluster"
                    data={[...new Set([of.cluster, ...of.clusters])].sort()}
                    {...form.getInputProps("cluster")}
                    value={of.cluster}
                />
                <DefinitionSelect {...form.getInputProps("definition")} />
                <NativeSelect
                    label="Launch type"
                    data={["FARGATE", "EC2", "EXTERNAL"]}
                    {...form.getInputProps("launchType")}
                    value={of.launchType}
                />
            </SimpleGrid>
            {network && (
                <SimpleGrid cols={{ sm: 3 }}>
                    <NativeSelect
                        label="VPC"
                        value={of.vpc?.VpcId}
                        data={of.vpcs.map((vpc) => ({
                            value: vpc.VpcId ?? "",
                            label: `${vpc.CidrBlock} (${vpc.IsDefault ? "default" : vpc.VpcId})`,
                        }))}
                        onChange={(event) => form.setValues({ vpc: event.target.value, subnets: null, groups: [] })}
                    />
                    <MultiSelect
                        label="Subnets"
                        data={of.allSubnets.map((subnet) => ({
                            value: subnet.SubnetId ?? "",
                            label: subnet.CidrBlock ?? "",
                        }))}
                        {...form.getInputProps("subnets")}
                        value={of.subnets}
                    />
                    {of.awsvpc && (
                        <MultiSelect
                            label="Security groups"
                            placeholder="Optional"
                            data={of.allGroups.map((group) => ({
                                value: group.GroupId ?? "",
                                label: group.GroupName ?? "",
                            }))}
                            {...form.getInputProps("groups")}
                        />
                    )}
                </SimpleGrid>
            )}
        </>
    );
}
