import type { IpPermission, SecurityGroup } from "@aws-sdk/client-ec2";
import type { Service } from "@aws-sdk/client-ecs";
import type { Wire } from "../api/models";
import { withPort } from "./definitionEdits";
import type { Definition } from "./definitionText";

/** A port of a container that receives a service's traffic. */
export interface Binding {
    containerName?: string;
    containerPort?: number;
}

/** Where a deployment sends the traffic of a binding. */
export interface Move {
    from: Binding;
    to: Binding;
}

type Containers = Pick<Definition, "containerDefinitions">;

const same = (a: Binding, b: Binding) => a.containerName === b.containerName && a.containerPort === b.containerPort;

function declared(definition: Partial<Containers> | undefined): Binding[] {
    return (definition?.containerDefinitions ?? []).flatMap(({ name, portMappings = [] }) =>
        portMappings
            .filter((mapping) => mapping.containerPort)
            .map(({ containerPort }) => ({ containerName: name, containerPort })),
    );
}

/** The ports that a service's balancers and DNS records name, or else the first one of its definition. */
export function bindingsOf(service: Wire<Service>, running: Partial<Containers> | undefined): Binding[] {
    const named = [...(service.loadBalancers ?? []), ...(service.serviceRegistries ?? [])]
        .filter((each) => each.containerPort)
        .map(({ containerName, containerPort }) => ({ containerName, containerPort }))
        .filter((each, at, all) => all.findIndex((other) => same(each, other)) === at);
    return named.length > 0 ? named : declared(running).slice(0, 1);
}

/** A binding stays if the definition declares it, and otherwise follows the definition to a port that is free. */
export function follow(bindings: Binding[], definition: Containers): Move[] {
    const ports = declared(definition);
    const free = ports.filter((port) => !bindings.some((binding) => same(port, binding)));
    return bindings.map((from) => {
        if (ports.some((port) => same(port, from))) return { from, to: from };
        const at = free.findIndex((port) => port.containerName === from.containerName);
        const [next] = free.splice(Math.max(at, 0), 1);
        const names = definition.containerDefinitions?.map((each) => each.name) ?? [];
        const containerName = names.includes(from.containerName) ? from.containerName : names[0];
        return { from, to: next ?? { ...from, containerName } };
    });
}

/** The definition with a port in place of a binding's; the same object if it declares that port. */
export function declaring(definition: Definition, binding: Binding, port: number): Definition {
    if (declared(definition).some((each) => same(each, { ...binding, containerPort: port }))) return definition;
    const containerDefinitions = definition.containerDefinitions?.map((container) => {
        if (container.name !== binding.containerName) return container;
        const mapping = container.portMappings?.findIndex((each) => each.containerPort === binding.containerPort);
        return withPort(definition, container, mapping ?? -1, port);
    });
    return { ...definition, containerDefinitions };
}

/** Load balancers or registries after the moves; undefined if none of them changes. */
export function rebound<T extends Binding>(entries: T[] = [], moves: Move[]): T[] | undefined {
    const moved = (entry: T) => moves.find(({ from, to }) => same(from, entry) && !same(from, to))?.to;
    return entries.some(moved) ? entries.map((entry) => ({ ...entry, ...moved(entry) })) : undefined;
}

const SOURCES = {
    IpRanges: "CidrIp",
    Ipv6Ranges: "CidrIpv6",
    UserIdGroupPairs: "GroupId",
    PrefixListIds: "PrefixListId",
} as const;

function sources(rule: IpPermission, list: string, member: string): string[] {
    const entries = (rule as Record<string, Record<string, string>[] | undefined>)[list] ?? [];
    return entries.flatMap((entry) => entry[member] ?? []);
}

/** The inbound rules with which a group admits on a new port whatever it admits on the old one. */
export function missingRules(group: Wire<SecurityGroup>, from: number, to: number): IpPermission[] {
    return ["tcp", "udp"].flatMap((IpProtocol) => {
        const admitted = (port: number, list: string, member: string) =>
            (group.IpPermissions ?? [])
                .filter(
                    ({ IpProtocol: protocol, FromPort = 0, ToPort = 65_535 }) =>
                        protocol === "-1" || (protocol === IpProtocol && FromPort <= port && port <= ToPort),
                )
                .flatMap((rule) => sources(rule, list, member));
        const missing = Object.entries(SOURCES).flatMap(([list, member]) => {
            const present = admitted(to, list, member);
            const absent = [...new Set(admitted(from, list, member))].filter((each) => !present.includes(each));
            return absent.length > 0 ? [[list, absent.map((each) => ({ [member]: each }))] as const] : [];
        });
        return missing.length > 0 ? [{ IpProtocol, FromPort: to, ToPort: to, ...Object.fromEntries(missing) }] : [];
    });
}
