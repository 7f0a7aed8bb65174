import type { Input } from "../api/models";
import type { ResolvedPlacement } from "./fields";
import { ownerTags } from "./ownership";
import { saved, step, wait, type Step } from "./steps";

export const INITIAL_BALANCING = {
    /** The ARN of an existing balancer; empty for a new one. */
    balancer: "",
    healthPath: "/",
    protocol: "HTTP" as "HTTP" | "HTTPS",
    listenerPort: 80,
    /** The ARN of an existing certificate; empty to request one for the domain. */
    certificate: "",
    domain: "",
    listener: "",
    host: "",
    pathPattern: "/*",
    priority: "" as number | "",
};

export type Balancing = typeof INITIAL_BALANCING;

/** What the steps of one service share. */
export interface Target {
    placement: ResolvedPlacement;
    /** Begins the names of the resources. */
    prefix: string;
    owner: string;
    port: number | undefined;
}

export function securityGroup(variable: string, suffix: string, { placement, prefix, owner }: Target): Step {
    return step(
        "ec2",
        "createSecurityGroup",
        {
            GroupName: `${prefix}-${suffix}`,
            Description: `Created with a service of ${placement.cluster}`,
            VpcId: placement.vpc?.VpcId,
            TagSpecifications: [{ ResourceType: "security-group", Tags: ownerTags(owner) }],
        },
        [variable, "GroupId"],
    );
}

export function admit(GroupId: string | undefined, port: number | undefined, source: object): Step {
    return step("ec2", "authorizeSecurityGroupIngress", {
        GroupId,
        IpPermissions: [{ IpProtocol: "tcp", FromPort: port, ToPort: port, ...source }],
    });
}

/** Two target groups, so that any later deployment can shift traffic. */
function targetGroups(values: Balancing, { placement, prefix, owner, port }: Target): Step[] {
    return ["BLUE", "GREEN"].map((color) =>
        step(
            "elasticloadbalancing",
            "createTargetGroup",
            {
                Name: `${prefix}-${color.toLowerCase()}`,
                VpcId: placement.vpc?.VpcId,
                TargetType: placement.awsvpc ? "ip" : "instance",
                Protocol: "HTTP",
                Port: port,
                HealthCheckPath: values.healthPath.trim(),
                Tags: ownerTags(owner),
            },
            [color, "TargetGroups[0].TargetGroupArn"],
        ),
    );
}

const FORWARD: Input<"elasticloadbalancing", "createRule">["Actions"] = [
    {
        Type: "forward",
        ForwardConfig: {
            TargetGroups: [
                { TargetGroupArn: saved("BLUE"), Weight: 100 },
                { TargetGroupArn: saved("GREEN"), Weight: 0 },
            ],
        },
    },
];

function requestCertificate(domain: string, owner: string): Step[] {
    return [
        step("acm", "requestCertificate", { DomainName: domain, ValidationMethod: "DNS", Tags: ownerTags(owner) }, [
            "CERTIFICATE",
            "CertificateArn",
        ]),
        wait(
            "acm",
            "describeCertificate",
            { CertificateArn: saved("CERTIFICATE") },
            {
                name: "certificate-validated",
                reason: `the certificate authority to validate ${domain}`,
                over: ({ Certificate }) => {
                    if (Certificate?.Status !== "FAILED") return Certificate?.Status !== "PENDING_VALIDATION";
                    throw new Error(`The certificate for ${domain} was not issued: ${Certificate.FailureReason}`);
                },
            },
        ),
    ];
}

/** Saves the groups as BLUE and GREEN, the balancer's security group as FRONT, and its listener as RULE. */
export function newBalancerSteps(values: Balancing, target: Target): Step[] {
    const Tags = ownerTags(target.owner);
    const https = values.protocol === "HTTPS";
    return [
        ...(https && !values.certificate ? requestCertificate(values.domain.trim(), target.owner) : []),
        securityGroup("FRONT", "balancer", target),
        admit(saved("FRONT"), values.listenerPort, { IpRanges: [{ CidrIp: "0.0.0.0/0" }] }),
        ...targetGroups(values, target),
        step(
            "elasticloadbalancing",
            "createLoadBalancer",
            { Name: target.prefix, Subnets: target.placement.subnets, SecurityGroups: [saved("FRONT")], Tags },
            ["BALANCER", "LoadBalancers[0].LoadBalancerArn"],
        ),
        step(
            "elasticloadbalancing",
            "createListener",
            {
                LoadBalancerArn: saved("BALANCER"),
                Protocol: values.protocol,
                Port: values.listenerPort,
                Certificates: https ? [{ CertificateArn: values.certificate || saved("CERTIFICATE") }] : undefined,
                DefaultActions: FORWARD,
                Tags,
            },
            ["RULE", "Listeners[0].ListenerArn"],
        ),
    ];
}

/** Saves the groups as BLUE and GREEN, and a new rule of an existing listener as RULE. */
export function ruleSteps(
    values: Balancing,
    target: Target,
    ListenerArn: string | undefined,
    Priority: number,
): Step[] {
    const Conditions = Object.entries({ "host-header": values.host.trim(), "path-pattern": values.pathPattern.trim() })
        .filter(([, value]) => value)
        .map(([Field, value]) => ({ Field, Values: [value] }));
    return [
        ...targetGroups(values, target),
        step(
            "elasticloadbalancing",
            "createRule",
            { ListenerArn, Priority, Conditions, Actions: FORWARD, Tags: ownerTags(target.owner) },
            ["RULE", "Rules[0].RuleArn"],
        ),
    ];
}
