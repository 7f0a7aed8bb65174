import { allPages, call } from "../../api/calls";
import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page, To } from "../../components/Page";
import { Status, Time } from "../../components/Status";

export default function Balancers() {
    return (
        <Page title="Load balancers">
            <Listing
                label="load balancers"
                source={["elasticloadbalancing", "balancers"]}
                id={(row) => row.LoadBalancerName}
                load={() =>
                    allPages((Marker) =>
                        call("elasticloadbalancing", "describeLoadBalancers", { Marker }).then((page) => [
                            page.LoadBalancers,
                            page.NextMarker,
                        ]),
                    )
                }
                empty={
                    <>
                        A load balancer gives a service a stable address. Choose one when you{" "}
                        <To href="/services">create a service</To>.
                    </>
                }
                columns={{
                    Name: (row) => <To href={path`/balancers/${row.LoadBalancerName}`}>{row.LoadBalancerName}</To>,
                    State: (row) => <Status of={row.State?.Code} />,
                    Address: (row) => row.DNSName,
                    Type: (row) => row.Type,
                    Scheme: (row) => row.Scheme,
                    Created: (row) => <Time at={row.CreatedTime} />,
                }}
            />
        </Page>
    );
}
