package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.ALIAS;
import static io.gantry.control.services.kms.api.Keys.KEY;
import static io.gantry.control.services.kms.api.Keys.PAGING;
import static io.gantry.control.services.kms.api.Keys.onKey;
import static io.gantry.control.services.kms.core.KmsState.ALIASES;
import static io.gantry.control.services.kms.core.KmsState.KEYS;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.core.KmsState.StoredAlias;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.kms.model.AliasListEntry;
import software.amazon.awssdk.services.kms.model.CreateAliasRequest;
import software.amazon.awssdk.services.kms.model.DeleteAliasRequest;
import software.amazon.awssdk.services.kms.model.ListAliasesRequest;
import software.amazon.awssdk.services.kms.model.ListAliasesResponse;
import software.amazon.awssdk.services.kms.model.UpdateAliasRequest;

/** Serves aliases. A change needs its action on the alias, and on its old and its new key. */
public final class AliasApi {
    private static final ErrorType INVALID_NAME = new ErrorType("InvalidAliasNameException");

    private AliasApi() {}

    public static void declare(ServiceApi service) {
        onKey(service.writeVoid(CreateAliasRequest.class, AliasApi::create).creates(ALIAS));
        onKey(service.writeVoid(UpdateAliasRequest.class, AliasApi::update).on(ALIAS))
                .on(KEY, AliasApi::currentKey);
        service.writeVoid(DeleteAliasRequest.class, ALIAS::delete)
                .on(ALIAS)
                .on(KEY, AliasApi::currentKey)
                .restrictsRoot();
        service.read(ListAliasesRequest.class, AliasApi::list);
    }

    private static List<String> currentKey(Scope scope, SdkPojo request) {
        var alias = ALIAS.find(scope, RequestMembers.text(request, "AliasName"));
        return alias == null ? List.of() : List.of(alias.model().keyId());
    }

    private static void create(RequestContext context, CreateAliasRequest request) {
        String name = request.aliasName();
        INVALID_NAME.unless(
                name.matches("alias/[\\w/-]+") && !name.startsWith(ManagedKeys.ALIAS_PREFIX),
                "An alias starts with alias/, but not alias/aws/, and has letters, digits and /_-.");
        context.resources(ALIASES).create(referencing(Resource.of(name, target(context, request))));
    }

    private static void update(RequestContext context, SdkPojo request) {
        ALIAS.update(context, request, row -> referencing(row.withModel(target(context, request))));
    }

    private static StoredAlias target(RequestContext context, SdkPojo request) {
        var key = KEY.get(context, request);
        Keys.active(key);
        return new StoredAlias(key.id(), context.node().clock().nowMillis());
    }

    private static Resource<StoredAlias> referencing(Resource<StoredAlias> alias) {
        return alias.withReferences(List.of(KEYS.reference(alias.model().keyId())));
    }

    private static SdkPojo list(RequestContext context, ListAliasesRequest request) {
        Scope scope = context.scope();
        String keyId =
                request.keyId() == null ? null : KEY.get(context, request).id();
        var rows = Stream.concat(ALIAS.list(scope), ManagedKeys.aliases(scope.region()))
                .filter(row -> keyId == null || row.model().keyId().equals(keyId));
        var page = PAGING.page(request, rows, Resource::id);
        return ListAliasesResponse.builder()
                .aliases(page.map(row -> entry(scope, row)))
                .nextMarker(page.nextToken())
                .truncated(page.nextToken() != null)
                .build();
    }

    private static AliasListEntry entry(Scope scope, Resource<StoredAlias> row) {
        return AliasListEntry.builder()
                .aliasName(row.id())
                .aliasArn(ALIAS.arn(scope, row))
                .targetKeyId(row.model().keyId())
                .creationDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .lastUpdatedDate(Instant.ofEpochMilli(row.model().updatedAtMillis()))
                .build();
    }
}
