package io.gantry.control.services.ecr.core;

import io.gantry.control.aws.core.Content;
import java.util.List;
import java.util.stream.Stream;

/**
 * An image or an index.
 *
 * @param content the manifest, exactly as it was pushed
 * @param indexes how many indexes list it
 */
public record StoredImage(
        String repository,
        String digest,
        Content content,
        Manifest manifest,
        List<String> tags,
        int indexes,
        long pushedAtMillis) {
    public StoredImage {
        tags = List.copyOf(tags);
    }

    StoredImage withTag(String tag) {
        return with(Stream.concat(tags.stream(), Stream.of(tag)).toList(), indexes);
    }

    StoredImage withoutTag(String tag) {
        return with(tags.stream().filter(each -> !each.equals(tag)).toList(), indexes);
    }

    StoredImage with(List<String> newTags, int newIndexes) {
        return new StoredImage(repository, digest, content, manifest, newTags, newIndexes, pushedAtMillis);
    }
}
