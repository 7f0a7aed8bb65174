import { CreateService } from "../../actions";
import { Page, Section } from "../../components/Page";
import { ServiceTable } from "./ServiceTable";

export default function Services() {
    return (
        <Page title="Services" actions={<CreateService />}>
            <Section>
                <ServiceTable />
            </Section>
        </Page>
    );
}
