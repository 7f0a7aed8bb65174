package io.gantry.control.services.ecr.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecr.model.RegistryScanningConfiguration;

/** Declares the state of ECR. The rows of a repository have keys of the form {@code NAME@ID}. */
public final class EcrState {
    /** Repositories by name. */
    public static final ResourceType<RepositoryRow> REPOSITORIES = ResourceType.of(
                    "ecr.repositories",
                    RepositoryRow.class,
                    name -> new Rejected(
                            "RepositoryNotFoundException",
                            "The repository with name '%s' does not exist in the registry".formatted(name)))
            .duplicate(name -> new Rejected(
                    "RepositoryAlreadyExistsException",
                    "The repository with name '%s' already exists in the registry".formatted(name)))
            .build();

    /** The registry's scanning settings, in at most one row. */
    public static final ResourceType<RegistryScanningConfiguration> SCANNING = ResourceType.of(
                    "ecr.scanning",
                    RegistryScanningConfiguration.class,
                    _ -> new Rejected("ValidationException", "The registry has no scanning configuration"))
            .build();

    /** Says which image has a tag. */
    public record TagRow(String repository, String tag, String digest) {}

    public static final Table<String, StoredImage> IMAGES =
            Table.of("ecr.images", StoredImage.class, row -> key(row.repository(), row.digest()));
    public static final Table<String, TagRow> TAGS =
            Table.of("ecr.tags", TagRow.class, row -> key(row.repository(), row.tag()));
    public static final Table<String, Layer> LAYERS =
            Table.of("ecr.layers", Layer.class, row -> key(row.repository(), row.digest()));
    public static final Table<String, Upload> UPLOADS =
            Table.of("ecr.uploads", Upload.class, row -> key(row.repository(), row.id()));

    static final String LIMIT_EXCEEDED = "LimitExceededException";

    /** Deletes a repository; with {@code force} also its images. */
    public record DeleteRepository(String name, boolean force) implements Command {}

    private EcrState() {}

    public static void declare(Schema.Builder schema) {
        REPOSITORIES.declarePolicy(schema, RepositoryRow::policy, RepositoryRow::withPolicy);
        REPOSITORIES.declare(schema);
        SCANNING.declare(schema);
        schema.tables(IMAGES, TAGS, LAYERS, UPLOADS)
                .quota(IMAGES, 100_000, LIMIT_EXCEEDED)
                .quota(TAGS, 200_000, LIMIT_EXCEEDED)
                .quota(LAYERS, 500_000, LIMIT_EXCEEDED)
                .quota(UPLOADS, 10_000, LIMIT_EXCEEDED)
                .command("ecr.deleteRepository", FeatureLevel.V2, DeleteRepository.class, EcrState::delete);
        LayerCommands.declare(schema);
        ImageCommands.declare(schema);
    }

    public static String key(String repository, String id) {
        return repository + '@' + id;
    }

    /** The rows of a repository whose ids follow {@code after}, in order. */
    public static <V> Stream<V> rows(View view, Table<String, V> table, String repository, String after) {
        String prefix = key(repository, "");
        return view.get(table)
                .streamFrom(prefix + after + '\0')
                .takeWhile(entry -> entry.getKey().startsWith(prefix))
                .map(Map.Entry::getValue);
    }

    /** The image of a digest or tag, or null. */
    public static @Nullable StoredImage image(View view, String repository, String reference) {
        TagRow tag = view.get(TAGS, key(repository, reference));
        return view.get(IMAGES, key(repository, tag == null ? reference : tag.digest()));
    }

    /** All bytes that rows refer to. */
    public static Stream<Content> contents(View view) {
        return Stream.of(
                        view.get(IMAGES).values().map(StoredImage::content),
                        view.get(LAYERS).values().flatMap(row -> row.parts().stream()),
                        view.get(UPLOADS).values().flatMap(row -> row.parts().stream()))
                .flatMap(Function.identity());
    }

    /** The rejection of content that was written too long ago to be committed. */
    static Rejected staleContent() {
        return new Rejected("ServerException", "The upload took too long. Please try again.");
    }

    private static Reply delete(Tx tx, DeleteRepository command) {
        if (!command.force() && rows(tx, IMAGES, command.name(), "").findAny().isPresent()) {
            return new Rejected(
                    "RepositoryNotEmptyException",
                    "The repository with name '%s' cannot be deleted because it still contains images"
                            .formatted(command.name()));
        }
        String prefix = key(command.name(), "");
        for (Table<String, ?> table : List.of(IMAGES, TAGS, LAYERS, UPLOADS)) {
            tx.get(table).keys(prefix, key -> key.startsWith(prefix)).forEach(key -> tx.remove(table, key));
        }
        return REPOSITORIES.delete(tx, command.name());
    }
}
