package io.gantry.launcher.check;

import io.gantry.control.aws.RequestMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import software.amazon.awssdk.core.SdkPojo;

/** A planned resource that the {@link OfflineNode} has created. Finds Terraform's attributes in the call. */
final class CreatedResource {
    private final String operation;
    private final List<Map.Entry<String, String>> texts = new ArrayList<>();

    CreatedResource(String operation, SdkPojo request, SdkPojo response) {
        this.operation = operation.toLowerCase(Locale.ROOT);
        for (SdkPojo message : List.of(response, request)) {
            RequestMembers.forEachText(
                    message,
                    (member, text) -> texts.add(Map.entry(member.toLowerCase(Locale.ROOT), withoutZonePrefix(text))));
        }
    }

    /** Route 53 answers with a prefix before the id of a zone, and takes the id without it. */
    static String withoutZonePrefix(String text) {
        return text.replaceFirst("^/hostedzone/", "");
    }

    /** The value of an attribute, or of the one that suits the argument if the attribute is {@code id} or empty. */
    Optional<String> attribute(String attribute, String argument) {
        if (attribute.equals("arn") || (attribute.matches("id|") && argument.matches(".*arns?|.*actions"))) {
            return own("arn").or(() -> find("bucket"::equals).map(bucket -> "arn:aws:s3:::" + bucket));
        }
        if (attribute.matches("id|name|")
                && argument.matches("(.*_)?(names?|roles?|users?|groups?|bucket)")
                && !argument.contains("security_group")) {
            return own("name").or(() -> find("bucket"::equals));
        }
        if (attribute.matches("id|")) {
            return own("id").or(() -> own("identifier")).or(() -> own("arn")).or(() -> endingWith("id"));
        }
        String name = attribute.replace("_", "");
        return find(name::equals)
                .or(() -> endingWith(name))
                .or(() -> name.endsWith("id") ? own("id") : Optional.empty());
    }

    /** A member such as GroupId in a call such as CreateSecurityGroup. */
    private Optional<String> own(String suffix) {
        return find(member ->
                member.endsWith(suffix) && operation.endsWith(member.substring(0, member.length() - suffix.length())));
    }

    private Optional<String> endingWith(String suffix) {
        return find(member -> member.endsWith(suffix));
    }

    private Optional<String> find(Predicate<String> member) {
        return texts.stream()
                .filter(each -> member.test(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
