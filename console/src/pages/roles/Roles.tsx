import { allPages, call } from "../../api/calls";
import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page, To } from "../../components/Page";
import { Time } from "../../components/Status";

export default function Roles() {
    return (
        <Page title="Roles">
            <Listing
                label="roles"
                source={["iam", "roles"]}
                id={(role) => role.RoleName}
                empty="A role gives tasks and pipelines their rights. Create one with aws iam create-role."
                load={() =>
                    allPages((Marker) => call("iam", "listRoles", { Marker }).then((page) => [page.Roles, page.Marker]))
                }
                columns={{
                    Name: (role) => <To href={path`/roles/${role.RoleName}`}>{role.RoleName}</To>,
                    Path: (role) => role.Path,
                    Description: (role) => role.Description,
                    Created: (role) => <Time at={role.CreateDate} />,
                }}
            />
        </Page>
    );
}
