package io.gantry.control.services.acm.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the state of Certificate Manager. A row's id is its ARN. */
public final class AcmState {
    public static final ResourceType<StoredCertificate> CERTIFICATES = ResourceType.of(
                    "acm.certificates",
                    StoredCertificate.class,
                    arn -> new Rejected("ResourceNotFoundException", "Could not find certificate %s.".formatted(arn)))
            .inUse(arn -> new Rejected("ResourceInUseException", "Certificate %s is in use.".formatted(arn)))
            .quota(2_500, "LimitExceededException")
            .build();

    public static final DueIndex<StoredCertificate> RENEWALS =
            new DueIndex<>(CERTIFICATES, StoredCertificate::renewAtMillis);

    public static final ResourceType<AcmeOrder> ORDERS = ResourceType.of(
                    "acm.orders", AcmeOrder.class, "Order", "ResourceInUseException")
            .build();
    public static final DueIndex<AcmeOrder> DUE_ORDERS = new DueIndex<>(ORDERS, AcmeOrder::dueAtMillis);
    private static final Table<String, Present> IN_PROGRESS =
            ORDERS.table().index("acm.orders.inProgress", row -> row.model().attempt() == null ? null : row.id());

    /** By the URL of the directory; only the home account and region has rows. */
    public static final ResourceType<AcmeAccount> ACCOUNTS = ResourceType.of(
                    "acm.accounts", AcmeAccount.class, "Account", "ResourceInUseException")
            .build();

    private AcmState() {}

    public static void declare(Schema.Builder schema) {
        CERTIFICATES.declare(schema);
        ORDERS.declare(schema);
        ACCOUNTS.declare(schema);
    }

    /** The order of a certificate; null unless the ACME authority issues it. */
    public static @Nullable AcmeOrder orderOf(View view, String arn) {
        Resource<AcmeOrder> row = ORDERS.find(view, arn);
        return row == null ? null : row.model();
    }

    static Stream<AcmeOrder> ordersInProgress(View view) {
        return view.get(IN_PROGRESS)
                .streamFrom("")
                .map(entry -> Check.present(orderOf(view, entry.getKey()), entry.getKey()));
    }

    /** As in AWS, the installation's authority renews only a requested certificate that is in use. */
    public static boolean isEligibleForRenewal(View view, Resource<StoredCertificate> row) {
        return row.model().renewAtMillis() != 0
                && orderOf(view, row.id()) == null
                && Reference.sourcesOf(view, CERTIFICATES.reference(row.id()))
                        .findAny()
                        .isPresent();
    }
}
