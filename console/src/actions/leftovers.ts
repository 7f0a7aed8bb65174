import type { Service } from "@aws-sdk/client-ecs";
import type { Action, LoadBalancer } from "@aws-sdk/client-elastic-load-balancing-v2";
import { allPages, call, inBatches, listAll } from "../api/calls";
import type { Wire } from "../api/models";
import { ApiError } from "../api/transport";
import { shortName } from "../components/format";
import { targetGroupsOf } from "../pages/services/routing";
import { listRules } from "./BalancerFields";
import { ownerIn, ownerOf } from "./ownership";
import { step, type Step } from "./steps";

/** Something that the service form created, and the call that removes it. */
export interface Leftover {
    name: string;
    step: Step;
}

const ELB = "elasticloadbalancing";
const MAX_TAGGED = 20;

/** The owners of balancers, listeners, rules or target groups, by ARN. */
async function ownersOf(arns: (string | undefined)[]): Promise<Map<string | undefined, string | undefined>> {
    const tagged = await inBatches(
        arns.flatMap((arn) => arn ?? []),
        MAX_TAGGED,
        async (ResourceArns) => (await call(ELB, "describeTags", { ResourceArns })).TagDescriptions,
    );
    return new Map(tagged.map(({ ResourceArn, Tags }) => [ResourceArn, ownerIn(Tags)]));
}

function forwardsTo(actions: Wire<Action>[] = []): string[] {
    return actions
        .flatMap((action) => [action, ...(action.ForwardConfig?.TargetGroups ?? [])])
        .flatMap((each) => each.TargetGroupArn ?? []);
}

async function certificates(arns: string[], balancer: string | undefined): Promise<Leftover[]> {
    const found = arns.map(async (CertificateArn) => {
        const { Tags } = await call("acm", "listTagsForCertificate", { CertificateArn });
        const { Certificate } = await call("acm", "describeCertificate", { CertificateArn });
        if (!ownerIn(Tags) || Certificate?.InUseBy?.some((user) => user !== balancer)) return [];
        const name = `Certificate for ${Certificate?.DomainName}`;
        return { name, step: step("acm", "deleteCertificate", { CertificateArn }) };
    });
    return (await Promise.all(found)).flat();
}

/**
 * Takes target groups off a balancer. A balancer that a service form created goes with the last service that uses it.
 * `held` are the groups to which something that stays still forwards.
 */
async function detach(balancer: Wire<LoadBalancer>, groups: string[]) {
    const { LoadBalancerArn, LoadBalancerName: name } = balancer;
    const { Listeners = [] } = await call(ELB, "describeListeners", { LoadBalancerArn });
    const perListener = Listeners.map(async ({ ListenerArn, Port, DefaultActions }) => {
        const rules = balancer.Type === "application" ? await listRules(ListenerArn) : [];
        const notFound = { Type: "fixed-response" as const, FixedResponseConfig: { StatusCode: "404" } };
        return [
            {
                arn: ListenerArn,
                to: forwardsTo(DefaultActions),
                name: `Default route of ${name}:${Port}, which then answers 404`,
                step: step(ELB, "modifyListener", { ListenerArn, DefaultActions: [notFound] }),
            },
            ...rules
                .filter((rule) => !rule.IsDefault)
                .map(({ RuleArn, Actions, Priority }) => ({
                    arn: RuleArn,
                    to: forwardsTo(Actions),
                    name: `Rule ${Priority} of ${name}:${Port}`,
                    step: step(ELB, "deleteRule", { RuleArn }),
                })),
        ];
    });
    const routes = (await Promise.all(perListener)).flat();
    const owners = await ownersOf([LoadBalancerArn, ...routes.map((route) => route.arn)]);
    const others = routes.filter(({ arn, to }) => !owners.get(arn) || to.some((group) => !groups.includes(group)));
    if (others.length > 0 || !owners.get(LoadBalancerArn)) {
        const leftovers: Leftover[] = routes.filter((route) => route.to.length > 0 && !others.includes(route));
        return { leftovers, held: others.flatMap((route) => route.to), securityGroups: [] };
    }
    const used = Listeners.flatMap((each) => each.Certificates ?? []).flatMap((each) => each.CertificateArn ?? []);
    return {
        leftovers: [
            { name: `Load balancer ${name}`, step: step(ELB, "deleteLoadBalancer", { LoadBalancerArn }) },
            ...(await certificates([...new Set(used)], LoadBalancerArn)),
        ],
        held: [],
        securityGroups: balancer.SecurityGroups ?? [],
    };
}

async function balancing(service: Wire<Service>, owner: string) {
    const arns = targetGroupsOf(service);
    // A request that names a deleted group fails as a whole.
    const all = arns.length > 0 ? await listTargetGroups() : [];
    const present = all.filter((group) => arns.includes(group.TargetGroupArn ?? ""));
    const owners = await ownersOf(present.map((group) => group.TargetGroupArn));
    const shared = present.length > 0 ? await targetGroupsOfOthers(service) : [];
    const groups = present.filter(
        ({ TargetGroupArn = "" }) => owners.get(TargetGroupArn) === owner && !shared.includes(TargetGroupArn),
    );
    const LoadBalancerArns = [...new Set(groups.flatMap((group) => group.LoadBalancerArns ?? []))];
    const { LoadBalancers = [] } =
        LoadBalancerArns.length > 0 ? await call(ELB, "describeLoadBalancers", { LoadBalancerArns }) : {};
    const own = groups.flatMap((group) => group.TargetGroupArn ?? []);
    const detached = await Promise.all(LoadBalancers.map((balancer) => detach(balancer, own)));
    const held = detached.flatMap((each) => each.held);
    const leftovers = [
        ...detached.flatMap((each) => each.leftovers),
        ...groups
            .filter(({ TargetGroupArn = "" }) => !held.includes(TargetGroupArn))
            .map(({ TargetGroupArn, TargetGroupName }) => ({
                name: `Target group ${TargetGroupName}`,
                step: step(ELB, "deleteTargetGroup", { TargetGroupArn }),
            })),
    ];
    return { leftovers, securityGroups: detached.flatMap((each) => each.securityGroups) };
}

async function targetGroupsOfOthers({ serviceArn }: Wire<Service>): Promise<string[]> {
    const clusters = await listAll("ecs", "listClusters", {}, "clusterArns", "nextToken");
    const perCluster = clusters.map(async (cluster) => {
        const arns = await listAll("ecs", "listServices", { cluster, maxResults: 100 }, "serviceArns", "nextToken");
        return inBatches(
            arns.filter((arn) => arn !== serviceArn),
            10,
            (services) => call("ecs", "describeServices", { cluster, services }).then((reply) => reply.services),
        );
    });
    return (await Promise.all(perCluster)).flat().flatMap(targetGroupsOf);
}

function listTargetGroups() {
    return allPages((Marker) =>
        call(ELB, "describeTargetGroups", { Marker }).then((page) => [page.TargetGroups, page.NextMarker]),
    );
}

/** The tasks' groups come first, as their rules name the balancer's. */
async function securityGroups(service: Wire<Service>, owner: string, ofBalancers: string[]): Promise<Leftover[]> {
    const ofTasks = service.networkConfiguration?.awsvpcConfiguration?.securityGroups ?? [];
    const Values = [...new Set([...ofTasks, ...ofBalancers])];
    if (Values.length === 0) return [];
    const { SecurityGroups = [] } = await call("ec2", "describeSecurityGroups", {
        Filters: [{ Name: "group-id", Values }],
    });
    return Values.flatMap((GroupId) => {
        const group = SecurityGroups.find((each) => each.GroupId === GroupId);
        const creator = ownerIn(group?.Tags);
        if (ofBalancers.includes(GroupId) ? !creator : creator !== owner) return [];
        return { name: `Security group ${group?.GroupName}`, step: step("ec2", "deleteSecurityGroup", { GroupId }) };
    });
}

/** A namespace that a service form created goes with its last name. */
async function discovery(arn: string, owner: string): Promise<Leftover[]> {
    const creator = async (ResourceARN: string | undefined) =>
        ownerIn((await call("servicediscovery", "listTagsForResource", { ResourceARN })).Tags);
    const Id = shortName(arn);
    const found = await call("servicediscovery", "getService", { Id }).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.code.includes("ServiceNotFound"))) throw error;
    });
    if (!found || (await creator(arn)) !== owner) return [];
    const { Name, NamespaceId = "" } = found.Service ?? {};
    const { Namespace } = await call("servicediscovery", "getNamespace", { Id: NamespaceId });
    const Filters = [{ Name: "NAMESPACE_ID" as const, Values: [NamespaceId] }];
    const names = await listAll("servicediscovery", "listServices", { Filters }, "Services", "NextToken");
    const namespace = {
        name: `Namespace ${Namespace?.Name}`,
        step: step("servicediscovery", "deleteNamespace", { Id: NamespaceId }),
    };
    return [
        { name: `DNS name ${Name}.${Namespace?.Name}`, step: step("servicediscovery", "deleteService", { Id }) },
        ...(names.length === 1 && (await creator(Namespace?.Arn)) ? [namespace] : []),
    ];
}

/** What the service form created for a service and nothing else needs, in the order of removal. */
export async function findLeftovers(service: Wire<Service>): Promise<Leftover[]> {
    const owner = ownerOf(shortName(service.clusterArn), service.serviceName);
    const balanced = await balancing(service, owner);
    const names = await Promise.all(
        (service.serviceRegistries ?? []).map(({ registryArn = "" }) => discovery(registryArn, owner)),
    );
    return [...balanced.leftovers, ...names.flat(), ...(await securityGroups(service, owner, balanced.securityGroups))];
}
