import { Checkbox, NumberInput, SimpleGrid, TextInput } from "@mantine/core";
import { isInRange, useForm } from "@mantine/form";
import { useCall } from "../api/queries";
import { path } from "../components/format";
import { Action, ActionForm } from "./Action";
import { initialPlacement, PlacementFields, placementRules, usePlacement, validName } from "./fields";
import { INITIAL_SCALING, ScalingFields, scalingRules, scalingSteps, validCount } from "./scaling";
import { saved, step, type Step } from "./steps";

const INITIAL = {
    name: "",
    count: 2,
    balanced: false,
    listenerPort: 80,
    healthPath: "/",
    discovered: false,
    namespace: "local",
    scaled: false,
    ...INITIAL_SCALING,
};
const GRACE_SECONDS = 30;
const DEREGISTRATION_SECONDS = 30;

type Values = typeof INITIAL & ReturnType<typeof initialPlacement>;
type Placement = ReturnType<typeof usePlacement>;

/** The first port of the definition, which the balancer and the DNS record lead to. */
function portOf({ definition }: Placement) {
    const container = definition?.containerDefinitions?.find((each) => each.portMappings?.length);
    return container && { containerName: container.name, containerPort: container.portMappings?.[0]?.containerPort };
}

function securityGroup(variable: string, name: string, placement: Placement): Step {
    return step(
        "ec2",
        "createSecurityGroup",
        { GroupName: name, Description: `Created with a service of ${placement.cluster}`, VpcId: placement.vpc?.VpcId },
        [variable, "GroupId"],
    );
}

function admit(variable: string, port: number | undefined, source: object): Step {
    return step("ec2", "authorizeSecurityGroupIngress", {
        GroupId: saved(variable),
        IpPermissions: [{ IpProtocol: "tcp", FromPort: port, ToPort: port, ...source }],
    });
}

/** A balancer with two target groups, so that any later deployment can shift traffic. */
function balancerSteps(values: Values, placement: Placement, prefix: string): Step[] {
    const groups = ["BLUE", "GREEN"].flatMap((color) => [
        step(
            "elasticloadbalancing",
            "createTargetGroup",
            {
                Name: `${prefix}-${color.toLowerCase()}`,
                VpcId: placement.vpc?.VpcId,
                TargetType: placement.awsvpc ? "ip" : "instance",
                Protocol: "HTTP",
                Port: portOf(placement)?.containerPort,
                HealthCheckPath: values.healthPath.trim(),
                HealthCheckIntervalSeconds: 5,
                HealthCheckTimeoutSeconds: 4,
                HealthyThresholdCount: 2,
            },
            [color, "TargetGroups[0].TargetGroupArn"],
        ),
        step("elasticloadbalancing", "modifyTargetGroupAttributes", {
            TargetGroupArn: saved(color),
            Attributes: [{ Key: "deregistration_delay.timeout_seconds", Value: `${DEREGISTRATION_SECONDS}` }],
        }),
    ]);
    const TargetGroups = [
        { TargetGroupArn: saved("BLUE"), Weight: 100 },
        { TargetGroupArn: saved("GREEN"), Weight: 0 },
    ];
    return [
        securityGroup("FRONT", `${prefix}-balancer`, placement),
        admit("FRONT", values.listenerPort, { IpRanges: [{ CidrIp: "0.0.0.0/0" }] }),
        ...groups,
        step(
            "elasticloadbalancing",
            "createLoadBalancer",
            { Name: prefix, Subnets: placement.subnets, SecurityGroups: [saved("FRONT")] },
            ["BALANCER", "LoadBalancers[0].LoadBalancerArn"],
        ),
        step(
            "elasticloadbalancing",
            "createListener",
            {
                LoadBalancerArn: saved("BALANCER"),
                Protocol: "HTTP",
                Port: values.listenerPort,
                DefaultActions: [{ Type: "forward", ForwardConfig: { TargetGroups } }],
            },
            ["LISTENER", "Listeners[0].ListenerArn"],
        ),
    ];
}

function discoverySteps(values: Values, placement: Placement, namespaceId: string | undefined): Step[] {
    const namespace = [
        step(
            "servicediscovery",
            "createPrivateDnsNamespace",
            { Name: values.namespace.trim(), Vpc: placement.vpc?.VpcId },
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
                DnsConfig: { DnsRecords: [{ Type: placement.awsvpc ? "A" : "SRV", TTL: 10 }] },
                HealthCheckCustomConfig: {},
            },
            ["REGISTRY", "Service.Arn"],
        ),
    ];
}

function serviceSteps(values: Values, placement: Placement, namespaceId: string | undefined): Step[] {
    const { balanced, discovered, scaled } = values;
    const { cluster, awsvpc } = placement;
    const name = values.name.trim();
    const port = portOf(placement);
    // Names of target groups have at most 32 characters, and no underscores.
    const prefix = `${name}-${cluster}`
        .replaceAll("_", "-")
        .slice(0, 26)
        .replace(/^-+|-+$/g, "");
    const ownGroup = awsvpc && port !== undefined && (balanced || discovered);
    const sources = {
        UserIdGroupPairs: balanced ? [{ GroupId: saved("FRONT") }] : undefined,
        IpRanges: discovered ? [{ CidrIp: placement.vpc?.CidrBlock }] : undefined,
    };
    return [
        ...(balanced ? balancerSteps(values, placement, prefix) : []),
        ...(ownGroup
            ? [securityGroup("BACK", `${prefix}-tasks`, placement), admit("BACK", port.containerPort, sources)]
            : []),
        ...(discovered ? discoverySteps(values, placement, namespaceId) : []),
        step("ecs", "createService", {
            cluster,
            serviceName: name,
            taskDefinition: values.definition,
            desiredCount: values.count,
            launchType: placement.launchType,
            networkConfiguration: placement.network(ownGroup ? [...values.groups, saved("BACK")] : values.groups),
            loadBalancers: balanced
                ? [
                      {
                          ...port,
                          targetGroupArn: saved("BLUE"),
                          advancedConfiguration: {
                              alternateTargetGroupArn: saved("GREEN"),
                              productionListenerRule: saved("LISTENER"),
                          },
                      },
                  ]
                : undefined,
            healthCheckGracePeriodSeconds: balanced ? GRACE_SECONDS : undefined,
            serviceRegistries: discovered ? [{ registryArn: saved("REGISTRY"), ...(awsvpc ? {} : port) }] : undefined,
        }),
        ...(scaled ? scalingSteps(cluster, name, values) : []),
    ];
}

function ServiceForm({ cluster }: { cluster?: string }) {
    const form = useForm<Values>({
        initialValues: { ...initialPlacement(cluster), ...INITIAL },
        validate: {
            ...placementRules,
            name: (name) => validName(name.trim()),
            count: validCount,
            listenerPort: (port, { balanced }) => balanced && isInRange({ min: 1, max: 65_535 }, "Enter a port.")(port),
            min: (min, { scaled }) => scaled && scalingRules.min(min),
            max: (max, values) => values.scaled && scalingRules.max(max, values),
            target: (target, { scaled }) => scaled && scalingRules.target(target),
        },
    });
    const { values } = form;
    const placement = usePlacement(values);
    const namespaces = useCall("servicediscovery", "listNamespaces", values.discovered ? {} : undefined).data
        ?.Namespaces;
    const namespaceId = namespaces?.find((each) => each.Name === values.namespace.trim())?.Id;
    const checkbox = (field: keyof Values) => form.getInputProps(field, { type: "checkbox" });

    function validate() {
        if (form.validate().hasErrors) return false;
        // Not setFieldError, which ignores an unchanged message although validate() has just cleared it.
        if (!placement.definition) {
            form.setErrors({ definition: placement.problem });
            return false;
        }
        if (!values.balanced || portOf(placement)) return true;
        form.setErrors({ definition: "A load balancer needs a definition with a container port." });
        return false;
    }

    return (
        <ActionForm
            steps={placement.definition ? serviceSteps(values, placement, namespaceId) : []}
            submit="Create"
            validate={validate}
            next={() => path`/services/${placement.cluster}/${values.name.trim()}`}
        >
            <SimpleGrid cols={{ sm: 3 }}>
                <TextInput label="Name" data-autofocus {...form.getInputProps("name")} />
                <NumberInput label="Tasks" allowDecimal={false} hideControls {...form.getInputProps("count")} />
            </SimpleGrid>
            <PlacementFields
                form={form}
                of={placement}
                network={placement.awsvpc || values.balanced || values.discovered}
            />
            <Checkbox
                label="Load balancer"
                description="A stable URL, open to all clients that can reach it."
                {...checkbox("balanced")}
            />
            {values.balanced && (
                <SimpleGrid cols={{ base: 2, sm: 4 }}>
                    <NumberInput
                        label="Listener port"
                        allowDecimal={false}
                        hideControls
                        {...form.getInputProps("listenerPort")}
                    />
                    <TextInput label="Health check path" {...form.getInputProps("healthPath")} />
                </SimpleGrid>
            )}
            <Checkbox
                label="Service discovery"
                description="A DNS name for other tasks of the VPC."
                {...checkbox("discovered")}
            />
            {values.discovered && (
                <TextInput
                    label="Namespace"
                    description={`The name is ${values.name.trim() || "NAME"}.${values.namespace.trim()}.`}
                    maw={320}
                    {...form.getInputProps("namespace")}
                />
            )}
            <Checkbox label="Autoscaling" description="The number of tasks follows the load." {...checkbox("scaled")} />
            {values.scaled && <ScalingFields form={form} />}
        </ActionForm>
    );
}

export function CreateService({ cluster }: { cluster?: string }) {
    return (
        <Action label="Create service" variant="filled" wide>
            <ServiceForm cluster={cluster} />
        </Action>
    );
}
