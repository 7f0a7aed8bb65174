import type { Service } from "@aws-sdk/client-ecs";
import { Divider, Group, Stack, Text } from "@mantine/core";
import { DeployAgain } from "../../actions";
import { useDeploymentHistory } from "../../actions/history";
import type { Wire } from "../../api/models";
import { Status, Time } from "../../components/Status";
import { DefinitionLink } from "../definitions/DefinitionLink";

/** A service's deployments; `stage` is that of the one in progress. */
export function History({ service, stage }: { service: Wire<Service>; stage: string | undefined }) {
    const history = useDeploymentHistory(service).data ?? [];
    if (history.length === 0) return null;
    return (
        <>
            <Divider my={6} label="History" labelPosition="left" />
            <Stack gap={6} mah={160} className="scroll" role="list" aria-label="History" tabIndex={0}>
                {history.map((each) => (
                    <div key={each.serviceDeploymentArn} role="listitem">
                        <Group gap="xs">
                            <DefinitionLink to={each.definition} />
                            <Status of={each.status} />
                            {!each.finishedAt && <Status of={stage} />}
                            <Text size="sm" c="dimmed" flex={1}>
                                <Time at={each.createdAt} />
                            </Text>
                            <DeployAgain service={service} definition={each.definition} />
                        </Group>
                        <Text size="xs" c="dimmed" className="break">
                            {each.statusReason}
                        </Text>
                    </div>
                ))}
            </Stack>
        </>
    );
}
