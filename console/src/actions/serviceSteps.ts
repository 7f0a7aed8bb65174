import type { useExistingBalancer } from "./BalancerFields";
import { admit, INITIAL_BALANCING, newBalancerSteps, ruleSteps, securityGroup, type Target } from "./balancerSteps";
import type { Placement, ResolvedPlacement } from "./fields";
import { ownerOf, ownerTags } from "./ownership";
import { INITIAL_SCALING, scalingSteps } from "./scaling";
import { saved, step, type Step } from "./steps";

const GRACE_SECONDS = 30;

export const INITIAL_SERVICE = {
    name: "",
    count: 2,
    breaker: true,
    balanced: false,
    ...INITIAL_BALANCING,
    discovered: false,
    namespace: "local",
    scaled: false,
    ...INITIAL_SCALING,
};

export type ServiceValues = typeof INITIAL_SERVICE & Placement;

/** What the form has looked up. */
export interface Existing extends ReturnType<typeof useExistingBalancer> {
    namespaceId: string | undefined;
    /** An unused Cloud Map service of the same name, such as one that a deleted service left. */
    registryArn: string | undefined;
}

/** The first port of the definition, which the balancer and the DNS record lead to. */
export function portOf({ definition }: ResolvedPlacement) {
    const container = definition?.containerDefinitions?.find((each) => each.portMappings?.length);
    return container && { containerName: container.name, containerPort: container.portMappings?.[0]?.containerPort };
}

export const recordType = (placement: ResolvedPlacement) => (placement.awsvpc ? "A" : "SRV");

function discoverySteps(values: ServiceValues, { placement, owner }: Target, namespaceId: string | undefined): Step[] {
    const Tags = ownerTags(owner);
    const namespace = [
        step(
            "servicediscovery",
            "createPrivateDnsNamespace",
            { Name: values.namespace.trim(), Vpc: placement.vpc?.VpcId, Tags },
            ["OPERATION", "OperationId"],
        ),
        step("servicediscovery", "getOperation", { OperationId: saved("OPERATION") }, [
            "NAMESPACE",
            "Operation.Targets.NAMESPACE",
        ]),
    ];
    return [
        ...(namespaceId ? [] : namespace),
        step(
            "servicediscovery",
            "createService",
            {
                Name: values.name.trim(),
                NamespaceId: namespaceId ?? saved("NAMESPACE"),
                DnsConfig: { DnsRecords: [{ Type: recordType(placement), TTL: 10 }] },
                HealthCheckCustomConfig: {},
                Tags,
            },
            ["REGISTRY", "Service.Arn"],
        ),
    ];
}

/** The tasks' security group. It admits the whole VPC for a DNS name, or for a balancer that has no group. */
function taskGroupSteps({ balanced, discovered }: ServiceValues, target: Target, { balancer }: Existing): Step[] {
    const front = !balanced ? [] : balancer ? (balancer.SecurityGroups ?? []) : [saved("FRONT")];
    return [
        securityGroup("BACK", "tasks", target),
        admit(saved("BACK"), target.port, {
            UserIdGroupPairs: front.length > 0 ? front.map((GroupId) => ({ GroupId })) : undefined,
            IpRanges: discovered || front.length === 0 ? [{ CidrIp: target.placement.vpc?.CidrBlock }] : undefined,
        }),
    ];
}

/** `suffix` keeps the names apart from those that an earlier service of the same name has left. */
export function serviceSteps(
    values: ServiceValues,
    placement: ResolvedPlacement,
    existing: Existing,
    suffix: string,
): Step[] {
    const { balanced, discovered, scaled } = values;
    const { cluster, awsvpc } = placement;
    const name = values.name.trim();
    const port = portOf(placement);
    // Names of target groups have at most 32 characters, and no underscores. No balancer's name begins with "internal-".
    const stem = `${name}-${cluster}`
        .replaceAll("_", "-")
        .slice(0, 25 - suffix.length)
        .replace(/^(-|internal-)+|-+$/gi, "");
    const target = { placement, prefix: `${stem}-${suffix}`, owner: ownerOf(cluster, name), port: port?.containerPort };
    const ownGroup = awsvpc && port !== undefined && (balanced || discovered);
    const balancerSteps = existing.balancer
        ? ruleSteps(values, target, existing.listener?.ListenerArn, existing.priority)
        : newBalancerSteps(values, target);
    const registryArn = existing.registryArn ?? saved("REGISTRY");
    return [
        ...(balanced ? balancerSteps : []),
        ...(ownGroup ? taskGroupSteps(values, target, existing) : []),
        ...(discovered && !existing.registryArn ? discoverySteps(values, target, existing.namespaceId) : []),
        step("ecs", "createService", {
            cluster,
            serviceName: name,
            taskDefinition: values.definition,
            desiredCount: values.count,
            launchType: placement.launchType,
            networkConfiguration: placement.network(ownGroup ? [...values.groups, saved("BACK")] : values.groups),
            deploymentConfiguration: values.breaker
                ? { deploymentCircuitBreaker: { enable: true, rollback: true } }
                : undefined,
            loadBalancers: balanced
                ? [
                      {
                          ...port,
                          targetGroupArn: saved("BLUE"),
                          advancedConfiguration: {
                              alternateTargetGroupArn: saved("GREEN"),
                              productionListenerRule: saved("RULE"),
                          },
                      },
                  ]
                : undefined,
            healthCheckGracePeriodSeconds: balanced ? GRACE_SECONDS : undefined,
            serviceRegistries: discovered ? [{ registryArn, ...(awsvpc ? {} : port) }] : undefined,
        }),
        ...(scaled ? scalingSteps(cluster, name, values) : []),
    ];
}
