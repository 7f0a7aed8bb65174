import { Checkbox, NumberInput, SimpleGrid, TextInput } from "@mantine/core";
import { useForm } from "@mantine/form";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { listAll } from "../api/calls";
import { useCall } from "../api/queries";
import { path } from "../components/format";
import { Action, ActionForm } from "./Action";
import { BalancerFields, useExistingBalancer } from "./BalancerFields";
import {
    initialPlacement,
    PlacementFields,
    placementRules,
    usePlacement,
    validName,
    validPath,
    validPort,
    type ResolvedPlacement,
} from "./fields";
import { ScalingFields, scalingRules, validCount } from "./scaling";
import { INITIAL_SERVICE, portOf, recordType, serviceSteps, type ServiceValues } from "./serviceSteps";

function useDiscovery(values: ServiceValues, placement: ResolvedPlacement) {
    const namespaces = useCall("servicediscovery", "listNamespaces", values.discovered ? {} : undefined).data
        ?.Namespaces;
    const namespaceId = namespaces?.find((each) => each.Name === values.namespace.trim())?.Id;
    const Filters = [{ Name: "NAMESPACE_ID" as const, Values: [namespaceId ?? ""] }];
    const registries = useQuery({
        queryKey: ["servicediscovery", "services", namespaceId],
        enabled: namespaceId !== undefined,
        queryFn: () => listAll("servicediscovery", "listServices", { Filters }, "Services", "NextToken"),
    }).data;
    const unused = registries?.find(
        ({ Name, InstanceCount, DnsConfig }) =>
            Name === values.name.trim() && !InstanceCount && DnsConfig?.DnsRecords?.[0]?.Type === recordType(placement),
    );
    return { namespaceId, registryArn: unused?.Arn };
}

function ServiceForm({ cluster }: { cluster?: string }) {
    const [suffix] = useState(() => Math.random().toString(36).slice(2, 6).padEnd(4, "0"));
    const form = useForm<ServiceValues>({
        initialValues: { ...initialPlacement(cluster), ...INITIAL_SERVICE },
        validate: {
            ...placementRules,
            name: (name) => validName(name.trim()),
            count: validCount,
            healthPath: (text, { balanced }) => balanced && validPath(text),
            min: (min, { scaled }) => scaled && scalingRules.min(min),
            max: (max, values) => values.scaled && scalingRules.max(max, values),
            target: (target, { scaled }) => scaled && scalingRules.target(target),
        },
    });
    const { values } = form;
    const placement = usePlacement(values);
    const existing = {
        ...useExistingBalancer(values, placement.vpc?.VpcId, values.balanced),
        ...useDiscovery(values, placement),
    };
    const checkbox = (field: keyof ServiceValues) => form.getInputProps(field, { type: "checkbox" });

    function balancerErrors() {
        if (!portOf(placement)) return { definition: "A load balancer needs a definition with a container port." };
        if (existing.balancer) {
            return {
                balancer: !existing.listener && "This balancer has no listener. Choose another, or a new one.",
                pathPattern: !(values.pathPattern + values.host).trim() && "Enter a path pattern or a host name.",
            };
        }
        const requests = values.protocol === "HTTPS" && !values.certificate;
        return {
            listenerPort: validPort(values.listenerPort),
            domain: requests && !values.domain.trim() && "Enter the name by which clients call the service.",
        };
    }

    function validate() {
        if (form.validate().hasErrors) return false;
        const errors = !placement.definition
            ? { definition: placement.problem }
            : values.balanced
              ? balancerErrors()
              : {};
        // Not setFieldError, which ignores an unchanged message although validate() has just cleared it.
        form.setErrors(errors);
        return !Object.values(errors).some(Boolean);
    }

    return (
        <ActionForm
            steps={placement.definition ? serviceSteps(values, placement, existing, suffix) : []}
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
            {values.balanced && <BalancerFields form={form} of={existing} />}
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
            <Checkbox
                label="Circuit breaker"
                description="A deployment whose tasks keep failing stops, and rolls back if it can."
                {...checkbox("breaker")}
            />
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
