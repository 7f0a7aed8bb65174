package io.gantry.control.aws.api;

import io.gantry.control.aws.RequestMembers;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Records which members of a request are not acted on, and rejects the unsupported ones. */
public final class MemberRules {
    public static final String ACTED_ON = "acted on";
    public static final String WITHOUT_EFFECT = "without effect";
    public static final String REJECTED = "rejected";

    /** Precedes the accepted values of a member. */
    public static final String ONLY = "only ";

    private final Map<String, String> rules = new LinkedHashMap<>();
    private final Map<String, String> reasons = new HashMap<>();
    private final Set<String> rejectedByHandler = new HashSet<>();
    private UnaryOperator<String> ofOthers = _ -> ACTED_ON;

    /** Derived at the first request: loading the models of all requests would slow the start. */
    private volatile @Nullable List<String> rejected;

    MemberRules() {}

    void add(String rule, String... paths) {
        Stream.of(paths).forEach(path -> rules.put(path, rule));
    }

    void addRejectedByHandler(String... paths) {
        add(REJECTED, paths);
        Collections.addAll(rejectedByHandler, paths);
    }

    void addReason(String reason, String... paths) {
        Stream.of(paths).forEach(path -> reasons.put(path, reason));
    }

    /** Why a member is without effect; empty if no reason is declared. */
    public String reasonOf(String path) {
        return reasons.getOrDefault(path, "");
    }

    void deriveOthers(UnaryOperator<String> rule) {
        ofOthers = rule;
    }

    /** The rule of each top-level member of a request, and of the nested ones that have one. */
    public Map<String, String> of(SdkPojo request) {
        var all = new LinkedHashMap<String, String>();
        request.sdkFields().forEach(field -> all.put(field.memberName(), ofOthers.apply(field.memberName())));
        all.putAll(rules);
        return all;
    }

    Stream<String> rejected(SdkPojo request) {
        return of(request).entrySet().stream()
                .filter(rule -> rule.getValue().equals(REJECTED))
                .map(Map.Entry::getKey);
    }

    void validate(SdkPojo request, Function<String, ? extends RuntimeException> unsupported) {
        List<String> paths = rejected;
        if (paths == null) {
            paths = rejected(request)
                    .filter(path -> !rejectedByHandler.contains(path))
                    .toList();
            rejected = paths;
        }
        for (String path : paths) {
            if (!RequestMembers.values(request, path).stream().allMatch(RequestMembers::isEmpty)) {
                throw unsupported.apply(path);
            }
        }
    }
}
