package io.gantry.control.aws.api;

import io.gantry.control.aws.RequestMembers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;

/** Records which members of a request are not acted on, and rejects the unsupported ones. */
public final class MemberRules {
    public static final String ACTED_ON = "acted on";
    public static final String WITHOUT_EFFECT = "without effect";
    public static final String REJECTED = "rejected";

    /** Precedes the accepted values of a member. */
    public static final String ONLY = "only ";

    private final Map<String, String> rules = new LinkedHashMap<>();
    private String ofOthers = ACTED_ON;

    MemberRules() {}

    void add(String rule, String... paths) {
        Stream.of(paths).forEach(path -> rules.put(path, rule));
    }

    void acceptOnly(String... names) {
        ofOthers = REJECTED;
        Stream.of(names).forEach(name -> rules.putIfAbsent(name, ACTED_ON));
    }

    /** The rule of each top-level member of a request, and of the nested ones that have one. */
    public Map<String, String> of(SdkPojo request) {
        var all = new LinkedHashMap<String, String>();
        request.sdkFields().forEach(field -> all.put(field.memberName(), ofOthers));
        all.putAll(rules);
        return all;
    }

    void validate(SdkPojo request, Function<String, ? extends RuntimeException> unsupported) {
        (ofOthers.equals(REJECTED) ? of(request) : rules)
                .forEach(
                        (path, rule) -> {
                            if (rule.equals(REJECTED)
                                    && !RequestMembers.values(request, path).stream()
                                            .allMatch(RequestMembers::isEmpty)) {
                                throw unsupported.apply(path);
                            }
                        });
    }
}
