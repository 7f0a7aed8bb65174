import { NativeSelect, NumberInput, SimpleGrid, TextInput } from "@mantine/core";
import type { UseFormReturnType } from "@mantine/form";
import { useQuery } from "@tanstack/react-query";
import { allPages, call } from "../api/calls";
import { useCall } from "../api/queries";
import type { Balancing } from "./balancerSteps";

const DEFAULT_PORTS = { HTTP: 80, HTTPS: 443 };

export function listRules(ListenerArn: string | undefined) {
    return allPages((Marker) =>
        call("elasticloadbalancing", "describeRules", { ListenerArn, Marker }).then((page) => [
            page.Rules,
            page.NextMarker,
        ]),
    );
}

async function freePriority(listener: string | undefined): Promise<number> {
    const taken = (await listRules(listener)).map((rule) => Number(rule.Priority));
    let priority = 1;
    while (taken.includes(priority)) priority++;
    return priority;
}

/** The application load balancers of a VPC, and what the form has chosen of them. */
export function useExistingBalancer(values: Balancing, vpc: string | undefined, enabled: boolean) {
    const balancers = (
        useCall("elasticloadbalancing", "describeLoadBalancers", enabled ? {} : undefined).data?.LoadBalancers ?? []
    ).filter((each) => each.Type === "application" && each.VpcId === vpc);
    const balancer = balancers.find((each) => each.LoadBalancerArn === values.balancer);
    const own = balancer && { LoadBalancerArn: balancer.LoadBalancerArn };
    const listeners = useCall("elasticloadbalancing", "describeListeners", own).data?.Listeners ?? [];
    const listener =
        listeners.find((each) => each.ListenerArn === values.listener) ??
        listeners.find((each) => each.Protocol === "HTTPS") ??
        listeners[0];
    // Read once: after a failure, the form's own rule must not move the default.
    const free = useQuery({
        queryKey: ["freePriority", listener?.ListenerArn],
        enabled: listener !== undefined,
        staleTime: "static",
        gcTime: 0,
        refetchInterval: false,
        queryFn: () => freePriority(listener?.ListenerArn),
    }).data;
    return { balancers, balancer, listeners, listener, priority: values.priority || (free ?? 1) };
}

interface Props {
    form: UseFormReturnType<Balancing>;
    of: ReturnType<typeof useExistingBalancer>;
}

function RuleFields({ form, of }: Props) {
    return (
        <>
            <NativeSelect
                label="Listener"
                description="The service gets a rule in it."
                data={of.listeners.map((each) => ({
                    value: each.ListenerArn ?? "",
                    label: `${each.Protocol}:${each.Port}`,
                }))}
                {...form.getInputProps("listener")}
                value={of.listener?.ListenerArn}
            />
            <TextInput
                label="Host name"
                description="Requests for this host."
                placeholder="Any"
                {...form.getInputProps("host")}
            />
            <TextInput
                label="Path pattern"
                description="Requests for these paths."
                {...form.getInputProps("pathPattern")}
            />
            <NumberInput
                label="Priority"
                description="The lowest number is tested first."
                placeholder={`${of.priority}`}
                allowDecimal={false}
                hideControls
                {...form.getInputProps("priority")}
            />
        </>
    );
}

function ListenerFields({ form }: Pick<Props, "form">) {
    const { protocol, listenerPort, certificate } = form.values;
    const https = protocol === "HTTPS";
    const certificates =
        useCall("acm", "listCertificates", https ? { CertificateStatuses: ["ISSUED"] } : undefined).data
            ?.CertificateSummaryList ?? [];
    function choose(next: Balancing["protocol"]) {
        const port = listenerPort === DEFAULT_PORTS[protocol] ? DEFAULT_PORTS[next] : listenerPort;
        form.setValues({ protocol: next, listenerPort: port });
    }
    return (
        <>
            <NativeSelect
                label="Protocol"
                data={Object.keys(DEFAULT_PORTS)}
                value={protocol}
                onChange={(event) => choose(event.target.value as Balancing["protocol"])}
            />
            <NumberInput
                label="Listener port"
                allowDecimal={false}
                hideControls
                {...form.getInputProps("listenerPort")}
            />
            {https && (
                <NativeSelect
                    label="Certificate"
                    data={[
                        { value: "", label: "Request a new one" },
                        ...certificates.map(({ CertificateArn = "", DomainName }) => ({
                            value: CertificateArn,
                            label: `${DomainName} (…${CertificateArn.slice(-4)})`,
                        })),
                    ]}
                    {...form.getInputProps("certificate")}
                />
            )}
            {https && !certificate && (
                <TextInput label="Domain name" placeholder="shop.example.com" {...form.getInputProps("domain")} />
            )}
        </>
    );
}

export function BalancerFields<V extends Balancing>({
    form: own,
    of,
}: { form: UseFormReturnType<V> } & Pick<Props, "of">) {
    const form = own as unknown as Props["form"];
    return (
        <>
            <SimpleGrid cols={{ sm: 2 }}>
                <NativeSelect
                    label="Balancer"
                    data={[
                        { value: "", label: "Create a new one" },
                        ...of.balancers.map((each) => ({
                            value: each.LoadBalancerArn ?? "",
                            label: each.LoadBalancerName ?? "",
                        })),
                    ]}
                    {...form.getInputProps("balancer")}
                    value={of.balancer?.LoadBalancerArn ?? ""}
                />
                <TextInput label="Health check path" {...form.getInputProps("healthPath")} />
            </SimpleGrid>
            <SimpleGrid cols={{ base: 2, sm: 4 }}>
                {of.balancer ? <RuleFields form={form} of={of} /> : <ListenerFields form={form} />}
            </SimpleGrid>
        </>
    );
}
