import type { DeploymentStrategy, Service } from "@aws-sdk/client-ecs";
import { Checkbox, NativeSelect, NumberInput, SimpleGrid, Text, TextInput } from "@mantine/core";
import { isInRange, useForm } from "@mantine/form";
import type { Wire } from "../api/models";
import { useCall } from "../api/queries";
import { shortName } from "../components/format";
import { Loading } from "../components/Loaded";
import { targetGroupsOf } from "../pages/services/routing";
import { Action, ActionForm } from "./Action";
import { configurationFor, portChanges } from "./deploySteps";
import { DefinitionSelect, validPath, validPort } from "./fields";
import { useDeploymentHistory } from "./history";
import { ownerIn, ownerOf } from "./ownership";
import { Plan } from "./Plan";
import { bindingsOf } from "./ports";
import { named } from "./services";
import { step } from "./steps";

interface Props {
    service: Wire<Service>;
}

const STRATEGIES = [
    { value: "ROLLING", label: "Rolling" },
    { value: "BLUE_GREEN", label: "Blue/green" },
    { value: "CANARY", label: "Canary" },
    { value: "LINEAR", label: "Linear" },
];

const familyOf = (definition: string) => definition.split(":")[0];

/** The definitions, security groups and target groups that a deployment may have to change. */
function useSurroundings(service: Wire<Service>, taskDefinition: string) {
    const GroupIds = service.networkConfiguration?.awsvpcConfiguration?.securityGroups ?? [];
    const TargetGroupArns = targetGroupsOf(service);
    const chosen = useCall("ecs", "describeTaskDefinition", { taskDefinition, include: ["TAGS"] });
    const running = useCall("ecs", "describeTaskDefinition", { taskDefinition: service.taskDefinition });
    const groups = useCall("ec2", "describeSecurityGroups", GroupIds.length > 0 ? { GroupIds } : undefined);
    const targets = useCall(
        "elasticloadbalancing",
        "describeTargetGroups",
        TargetGroupArns.length > 0 ? { TargetGroupArns } : undefined,
    );
    const checked = targets.data?.TargetGroups?.filter((group) => group.HealthCheckPath) ?? [];
    return {
        loading: [chosen, running, groups].some((query) => query.isLoading && !query.isFetched),
        chosen: chosen.data,
        bindings: bindingsOf(service, running.data?.taskDefinition),
        groups: groups.data?.SecurityGroups ?? [],
        /** Empty unless one path stands for all of them. */
        checked: checked.every((group) => group.HealthCheckPath === checked[0]?.HealthCheckPath) ? checked : [],
    };
}

function DeployForm({ service, initial }: Props & { initial: string }) {
    const present = service.deploymentConfiguration;
    const running = shortName(service.taskDefinition);
    const form = useForm({
        initialValues: {
            definition: initial,
            strategy: (present?.strategy ?? "ROLLING") as DeploymentStrategy,
            bake: present?.bakeTimeInMinutes || 5,
            /** By binding; a port that was not typed follows the revision. */
            ports: [] as (number | undefined)[],
            /** Undefined until it is chosen. */
            admits: undefined as boolean | undefined,
            healthPath: undefined as string | undefined,
        },
        validate: {
            bake: (bake, { strategy }) =>
                strategy !== "ROLLING" && isInRange({ min: 0, max: 1_440 }, "Enter 0 to 1,440 minutes.")(bake),
            ports: (ports) => ports.map((port) => port !== undefined && validPort(port)).find(Boolean),
            healthPath: (path) => path !== undefined && validPath(path),
        },
    });
    const { definition: taskDefinition, strategy, bake, ports, healthPath } = form.values;
    const { loading, chosen, bindings, groups, checked } = useSurroundings(service, taskDefinition);
    const changes = portChanges(service, bindings, chosen, ports, groups);
    // Other services may share a group that the service form did not create for this one.
    const owner = ownerOf(shortName(service.clusterArn), service.serviceName);
    const admits = form.values.admits ?? groups.every((group) => ownerIn(group.Tags) === owner);
    const rebinds = changes.update.loadBalancers ?? changes.update.serviceRegistries;
    const update = { ...named(service), taskDefinition, forceNewDeployment: taskDefinition === running || undefined };
    const configuration = configurationFor(present, strategy, bake);
    const HealthCheckPath = healthPath?.trim();
    const steps = [
        ...(changes.register ? [changes.register] : []),
        ...(admits ? changes.admit : []),
        step("ecs", "updateService", { ...update, ...changes.update, deploymentConfiguration: configuration }),
        ...checked
            .filter((group) => HealthCheckPath && group.HealthCheckPath !== HealthCheckPath)
            .map(({ TargetGroupArn }) =>
                step("elasticloadbalancing", "modifyTargetGroup", { TargetGroupArn, HealthCheckPath }),
            ),
    ];

    function validate() {
        if (form.validate().hasErrors) return false;
        if (loading) form.setErrors({ definition: "The definition is still loading." });
        return !loading;
    }

    function setPort(at: number, port: number) {
        form.setFieldValue("ports", Object.assign([...ports], { [at]: port }));
    }

    return (
        <ActionForm steps={steps} submit="Deploy" validate={validate}>
            <SimpleGrid cols={{ sm: 3 }}>
                <DefinitionSelect
                    family={familyOf(initial)}
                    description={`Now ${running}.`}
                    {...form.getInputProps("definition")}
                />
                <NativeSelect
                    label="Strategy"
                    description="Kept for later deployments."
                    data={STRATEGIES}
                    {...form.getInputProps("strategy")}
                />
                {strategy !== "ROLLING" && (
                    <NumberInput
                        label="Bake time"
                        description="Minutes that the old tasks stay."
                        allowDecimal={false}
                        hideControls
                        {...form.getInputProps("bake")}
                    />
                )}
                {changes.moves.map(({ from, to }, at) => (
                    <NumberInput
                        key={at}
                        label="Container port"
                        description={`Now ${from.containerPort} of ${from.containerName}.`}
                        allowDecimal={false}
                        hideControls
                        value={to.containerPort}
                        error={ports[at] !== undefined && validPort(ports[at]) && form.errors.ports}
                        onChange={(port) => setPort(at, port as number)}
                    />
                ))}
                {checked.length > 0 && (
                    <TextInput
                        label="Health check path"
                        description="Also for the running tasks."
                        {...form.getInputProps("healthPath")}
                        value={healthPath ?? checked[0]?.HealthCheckPath}
                    />
                )}
            </SimpleGrid>
            {changes.register && (
                <Text size="sm">
                    {chosen?.taskDefinition?.status === "ACTIVE"
                        ? `${taskDefinition} does not declare this port, so a copy that does is registered and deployed.`
                        : `${taskDefinition} is inactive, so a copy of it is registered and deployed.`}
                </Text>
            )}
            {changes.admit.length > 0 && (
                <Checkbox
                    label="Open the new port"
                    description={`Whatever may reach the old port through ${changes.groupNames.join(", ")} may reach the new one too.`}
                    checked={admits}
                    onChange={(event) => form.setFieldValue("admits", event.currentTarget.checked)}
                />
            )}
            {/* A plan knows only registered revisions, and the service's present ports. */}
            {!loading && !changes.register && !rebinds && (
                <Plan update={{ ...update, strategy, bakeTimeInMinutes: configuration?.bakeTimeInMinutes }} />
            )}
        </ActionForm>
    );
}

/** Preselects the family's latest revision, unless the service has tried that one and left it. */
function DeployLatest({ service }: Props) {
    const running = shortName(service.taskDefinition);
    const latest = useCall("ecs", "describeTaskDefinition", { taskDefinition: familyOf(running) });
    const history = useDeploymentHistory(service);
    if (!latest.isFetchedAfterMount || !history.isFetchedAfterMount) return <Loading />;
    const name = shortName(latest.data?.taskDefinition?.taskDefinitionArn);
    const untried = name && history.data?.every((each) => each.definition !== name);
    return <DeployForm service={service} initial={untried ? name : running} />;
}

const deploys = (service: Wire<Service>) =>
    service.status === "ACTIVE" && (service.deploymentController?.type ?? "ECS") === "ECS";

export function Deploy({ service }: Props) {
    if (!deploys(service)) return null;
    return (
        <Action label="Deploy" title={`Deploy ${service.serviceName}`} variant="filled" wide>
            <DeployLatest service={service} />
        </Action>
    );
}

export function DeployAgain({ service, definition }: Props & { definition: string }) {
    if (!deploys(service) || !definition) return null;
    return (
        <Action label="Deploy again" title={`Deploy ${definition} again`} size="compact-xs" wide>
            <DeployForm service={service} initial={definition} />
        </Action>
    );
}
