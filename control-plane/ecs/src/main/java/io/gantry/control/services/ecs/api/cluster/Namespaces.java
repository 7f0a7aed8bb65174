package io.gantry.control.services.ecs.api.cluster;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.Pages;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember;
import io.gantry.control.services.ecs.core.connect.ServiceConnectSpec;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.servicediscovery.core.CloudMapNamespaces;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ClusterServiceConnectDefaults;
import software.amazon.awssdk.services.ecs.model.ClusterServiceConnectDefaultsRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesByNamespaceRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesByNamespaceResponse;
import software.amazon.awssdk.services.ecs.model.NamespaceNotFoundException;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;

/** The Cloud Map namespaces that ECS requests name for Service Connect. */
public final class Namespaces {
    private static final int DEFAULT_PAGE_SIZE = 10;
    private static final int MAX_PAGE_SIZE = 100;
    private static final Pattern NAME = Pattern.compile("[^<>\"/]{1,1024}");
    private static final Pattern RESOURCE = Pattern.compile("namespace/[A-Za-z0-9-]{1,64}");

    private Namespaces() {}

    public static ListServicesByNamespaceResponse services(EcsRequest log, ListServicesByNamespaceRequest request) {
        var pages = Pages.of(
                ApiErrors::invalid,
                DEFAULT_PAGE_SIZE,
                MAX_PAGE_SIZE,
                request.maxResults(),
                request.nextToken(),
                List.of("N", request.namespace()));
        ClusterState state = log.fresh();
        String id = existing(state, request.namespace()).id();
        String last = pages.last(key -> key);
        ServiceKey after = last == null ? null : ServiceKey.parse(last.contains("/") ? last : last + '/');
        Stream<Service> services = state.state()
                .get(ServiceConnectMember.TABLE)
                .values()
                .map(ServiceConnectMember::service)
                .filter(key -> after == null || key.compareTo(after) > 0)
                .flatMap(key -> Stream.ofNullable(state.services().get(key)))
                .filter(service -> service.active() && isIn(service, id));
        var page = pages.cut(services, service -> service.key().toString());
        EcsArns names = EcsArns.of(state);
        return ListServicesByNamespaceResponse.builder()
                .serviceArns(page.rows().stream()
                        .map(each -> names.service(each.key()))
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean isIn(Service service, String namespaceId) {
        ServiceConnectSpec connect = ServiceConnectSpec.of(service.spec());
        return connect != null && connect.namespaceId().equals(namespaceId);
    }

    /** Finds a namespace by its name or ARN. */
    public static Namespace existing(ClusterState state, String reference) {
        validate(reference);
        var row = CloudMapNamespaces.find(state.state(), reference);
        if (row == null
                || (reference.startsWith("arn:")
                        && !reference.equals(row.model().namespace().arn()))) {
            throw NamespaceNotFoundException.builder()
                    .message("The specified namespace wasn't found.")
                    .build();
        }
        return row.model().namespace();
    }

    /** Validates a cluster's default; the command creates a missing name, and removes an empty one. */
    static @Nullable ClusterServiceConnectDefaults defaults(
            EcsRequest log, @Nullable ClusterServiceConnectDefaultsRequest given) {
        String reference = given == null ? null : given.namespace();
        if (reference == null) {
            return null;
        }
        ClusterState state = log.fresh();
        if (reference.startsWith("arn:")) {
            existing(state, reference);
        } else if (!reference.isEmpty()) {
            validate(reference);
        }
        return ClusterServiceConnectDefaults.builder().namespace(reference).build();
    }

    private static void validate(String reference) {
        if (!isNamespace(reference)) {
            throw ApiErrors.invalid("The namespace must be a name of up to 1024 characters without <, >, \" and /,"
                    + " or a full ARN: "
                    + reference);
        }
    }

    private static boolean isNamespace(String given) {
        if (!given.startsWith("arn:")) {
            return NAME.matcher(given).matches();
        }
        Arn arn = Arn.parse(given);
        return arn != null
                && arn.service().equals("servicediscovery")
                && RESOURCE.matcher(arn.resource()).matches();
    }
}
