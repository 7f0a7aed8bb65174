import { useQuery } from "@tanstack/react-query";
import { call } from "../../api/calls";
import { useCall } from "../../api/queries";
import { JsonBlock } from "../../components/Listing";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Time } from "../../components/Status";
import { useLastSegment } from "../../components/useLastSegment";

/** IAM sends its documents percent-encoded. */
const parse = (document = "{}"): unknown => JSON.parse(decodeURIComponent(document));

async function policies(RoleName: string) {
    const { PolicyNames = [] } = await call("iam", "listRolePolicies", { RoleName });
    const { AttachedPolicies = [] } = await call("iam", "listAttachedRolePolicies", { RoleName });
    return Promise.all([
        ...PolicyNames.map(async (PolicyName) => ({
            title: `Inline policy ${PolicyName}`,
            document: parse((await call("iam", "getRolePolicy", { RoleName, PolicyName })).PolicyDocument),
        })),
        ...AttachedPolicies.map(async ({ PolicyArn, PolicyName }) => {
            const VersionId = (await call("iam", "getPolicy", { PolicyArn })).Policy?.DefaultVersionId;
            return {
                title: `Managed policy ${PolicyName}`,
                document: parse(
                    (await call("iam", "getPolicyVersion", { PolicyArn, VersionId })).PolicyVersion?.Document,
                ),
            };
        }),
    ]);
}

export default function Role() {
    const RoleName = useLastSegment();
    const role = useCall("iam", "getRole", { RoleName });
    const held = useQuery({ queryKey: ["iam", "policies", RoleName], queryFn: () => policies(RoleName) });
    return (
        <Page title={RoleName} parents={[["Roles", "/roles"]]}>
            <Loaded query={role}>
                {({ Role }) => (
                    <>
                        <Section>
                            <Facts
                                of={{
                                    ARN: Role?.Arn,
                                    Created: <Time at={Role?.CreateDate} />,
                                    Description: Role?.Description,
                                    "Permissions boundary": Role?.PermissionsBoundary?.PermissionsBoundaryArn,
                                }}
                            />
                        </Section>
                        <Section title="Trust policy">
                            <JsonBlock of={parse(Role?.AssumeRolePolicyDocument)} />
                        </Section>
                        <Loaded query={held}>
                            {(all) =>
                                all.map(({ title, document }, index) => (
                                    <Section key={index} title={title}>
                                        <JsonBlock of={document} />
                                    </Section>
                                ))
                            }
                        </Loaded>
                    </>
                )}
            </Loaded>
        </Page>
    );
}
