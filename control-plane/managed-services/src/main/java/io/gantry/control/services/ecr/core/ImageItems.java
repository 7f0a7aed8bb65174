package io.gantry.control.services.ecr.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.state.View;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names images for users, each with its manifest, its layers and the images that it lists. */
public final class ImageItems {
    private static final StoredItem.Kind IMAGE = new StoredItem.Kind("Images", "push them again, or delete them");

    private ImageItems() {}

    public static Stream<StoredItem> of(View region) {
        return region.get(EcrState.IMAGES)
                .values()
                .map(image -> StoredItem.of(IMAGE, name(image), contents(region, image)));
    }

    private static String name(StoredImage image) {
        return image.tags().isEmpty()
                ? image.repository() + '@' + image.digest()
                : image.tags().stream()
                        .map(tag -> image.repository() + ':' + tag)
                        .collect(Collectors.joining(", "));
    }

    private static Stream<Content> contents(View region, StoredImage root) {
        Set<String> seen = new HashSet<>(List.of(root.digest()));
        var pending = new ArrayDeque<>(List.of(root));
        Stream.Builder<Content> contents = Stream.builder();
        while (!pending.isEmpty()) {
            StoredImage image = pending.remove();
            contents.add(image.content());
            for (String digest : image.manifest().layers()) {
                Layer layer = region.get(EcrState.LAYERS, EcrState.key(root.repository(), digest));
                if (layer != null) {
                    layer.parts().forEach(contents);
                }
            }
            for (String digest : image.manifest().children()) {
                StoredImage child = EcrState.image(region, root.repository(), digest);
                if (child != null && seen.add(digest)) {
                    pending.add(child);
                }
            }
        }
        return contents.build();
    }
}
