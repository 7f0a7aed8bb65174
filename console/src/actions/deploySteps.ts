import type { SecurityGroup } from "@aws-sdk/client-ec2";
import type { DeploymentConfiguration, DeploymentStrategy, Service } from "@aws-sdk/client-ecs";
import type { Output, Wire } from "../api/models";
import { registrable } from "./definitionText";
import { declaring, follow, missingRules, rebound, type Binding } from "./ports";
import { saved, step } from "./steps";

/** The configuration that a deployment sends; undefined if the service's stays. */
export function configurationFor(
    present: Wire<DeploymentConfiguration> | undefined,
    strategy: DeploymentStrategy,
    bake: number,
): Wire<DeploymentConfiguration> | undefined {
    const staged = strategy !== "ROLLING";
    if (strategy === (present?.strategy ?? "ROLLING"))
        return staged ? { ...present, bakeTimeInMinutes: bake } : undefined;
    return {
        ...present,
        strategy,
        bakeTimeInMinutes: staged ? bake : 0,
        canaryConfiguration: undefined,
        linearConfiguration: undefined,
    };
}

/**
 * What a service needs besides the chosen revision, to serve on the typed ports or else on those of that revision.
 * A revision that lacks a port, or is inactive, is registered anew.
 */
export function portChanges(
    service: Wire<Service>,
    bindings: Binding[],
    chosen: Output<"ecs", "describeTaskDefinition"> | undefined,
    typed: (number | undefined)[],
    groups: Wire<SecurityGroup>[],
) {
    const base = chosen && registrable(chosen);
    const followed = base ? follow(bindings, base) : [];
    const moves = followed.map(({ from, to }, at) => ({
        from,
        to: { ...to, containerPort: typed[at] ?? to.containerPort },
    }));
    const loadBalancers = rebound(service.loadBalancers, moves);
    const serviceRegistries = rebound(service.serviceRegistries, moves);
    const named = [...(service.loadBalancers ?? []), ...(service.serviceRegistries ?? [])].some(
        (each) => each.containerPort,
    );
    const definition = followed.reduce((edited, { to }, at) => {
        const port = typed[at] ?? (named ? to.containerPort : undefined);
        return edited && port ? declaring(edited, to, port) : edited;
    }, base);
    const registers = definition !== undefined && (definition !== base || chosen?.taskDefinition?.status !== "ACTIVE");
    const rules = groups
        .map((group) => ({
            group,
            missing: moves.flatMap(({ from, to }) =>
                missingRules(group, from.containerPort ?? 0, to.containerPort ?? 0),
            ),
        }))
        .filter(({ missing }) => missing.length > 0);
    return {
        moves,
        register: registers
            ? step("ecs", "registerTaskDefinition", definition, ["REVISION", "taskDefinition.taskDefinitionArn"])
            : undefined,
        groupNames: rules.map(({ group }) => group.GroupName),
        admit: rules.map(({ group, missing }) =>
            step("ec2", "authorizeSecurityGroupIngress", { GroupId: group.GroupId, IpPermissions: missing }),
        ),
        update: {
            loadBalancers,
            serviceRegistries,
            ...(registers && { taskDefinition: saved("REVISION"), forceNewDeployment: undefined }),
        },
    };
}
