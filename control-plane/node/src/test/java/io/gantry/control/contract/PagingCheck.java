package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallingType;

/** Checks the pages and tokens of each read whose model has them, in one example per operation. */
final class PagingCheck {
    private static final String SIZE =
            "Max(Results|Items|Records|Keys|Uploads|Parts|Buckets)|Limit|PageSize|ResourcesPerPage";
    private static final String TOKEN = "(?i)(Next|Continuation|Pagination)Token|.*Marker|StartRecord.*";
    private static final int MAX_PAGES = 500;

    private final Trial trial;

    /** The response's member for each token member of the request. */
    private final Map<String, String> tokens = new LinkedHashMap<>();

    private PagingCheck(Trial trial, SdkPojo response) {
        this.trial = trial;
        for (SdkField<?> field : trial.call.request().sdkFields()) {
            String name = field.memberName();
            if (name.matches(TOKEN)) {
                Stream.of("Next" + name.replace("Start", ""), name)
                        .filter(each -> Models.field(response, each) != null)
                        .findFirst()
                        .ifPresent(each -> tokens.put(name, each));
            }
        }
    }

    static void run(Trial trial, Answer answer) {
        var check = new PagingCheck(trial, answer.response());
        if (trial.example.lists != null) {
            trial.check("list.complete", () -> {
                Object rows = check.rows(trial.call, Integer.MAX_VALUE);
                assertThat(trial.listed()).allMatch(each -> each.isIn(rows));
            });
        }
        // Further examples of an operation need not have several rows.
        boolean repeated = trial.example.lists == null && trial.example.subject.contains("#");
        if (check.tokens.isEmpty() || repeated) {
            return;
        }
        trial.check("paging.forged", () -> check.send(check.forged()).assertRejected());
        boolean tagList = trial.example.owner != null;
        if (!tagList
                && Models.field(trial.call.request(), SIZE) != null
                && trial.check("paging.rows", check::smallestPages)) {
            trial.check("paging.filter", check::otherFilter);
        }
    }

    private Answer send(Call call) {
        return trial.send(Sandbox.OWNER, call);
    }

    private Call forged() {
        return trial.call.with(tokens.keySet().iterator().next(), "Zm9yZ2Vk");
    }

    private Call smallest() {
        int size = trial.example.pageSize;
        boolean text =
                Models.field(trial.call.request(), SIZE).marshallingType().equals(MarshallingType.STRING);
        return text ? trial.call.with(SIZE, String.valueOf(size)) : trial.call.with(SIZE, size);
    }

    /** The call for the page after an answer, or null. */
    private Call next(Call call, Answer answer) {
        Call next = call;
        boolean more = false;
        for (var token : tokens.entrySet()) {
            Object value = Models.get(answer.response(), token.getValue());
            more |= value != null && !value.equals("");
            next = next.with(token.getKey(), value);
        }
        return more && !Objects.equals(Models.get(answer.response(), "IsTruncated"), false) ? next : null;
    }

    private List<Object> rows(Call first, int maxPageSize) {
        var rows = new ArrayList<Object>();
        Call call = first;
        for (int pages = 0; call != null; pages++) {
            assertThat(pages).as("pages").isLessThan(MAX_PAGES);
            Answer answer = send(call).assertSucceeded();
            var members = new ArrayList<Object>(((Map<?, ?>) answer.tree()).values());
            for (SdkField<?> field : answer.response().sdkFields()) {
                if (field.getValueOrDefault(answer.response()) instanceof Map<?, ?> keyed) {
                    members.add(List.copyOf(keyed.entrySet()));
                }
            }
            for (Object member : members) {
                if (member instanceof List<?> page) {
                    assertThat(page.size()).as("rows of a page").isLessThanOrEqualTo(maxPageSize);
                    rows.addAll(page);
                }
            }
            call = next(call, answer);
        }
        return rows;
    }

    private void smallestPages() {
        List<Object> all = rows(trial.call, Integer.MAX_VALUE);
        assertThat(all.size())
                .as("rows of the example; add lists() or a set-up")
                .isGreaterThan(trial.example.pageSize);
        assertThat(rows(smallest(), trial.example.pageSize)).containsExactlyInAnyOrderElementsOf(all);
    }

    private void otherFilter() {
        Call first = smallest();
        Call other;
        var filter = trial.example.otherFilter;
        if (filter != null) {
            other = first.with(filter.getKey(), filter.getValue());
        } else if (Models.field(first.request(), ".*Prefix") != null) {
            other = first.with(".*Prefix", Models.field(first.request(), "PathPrefix") == null ? "other" : "/other/");
        } else if (trial.slot != null) {
            trial.markDirty();
            other = first.replace(trial.target(), trial.slot.resource().get(trial.slot.n() + 1));
        } else {
            assertThat(Models.field(first.request(), ".*Filter.*"))
                    .withFailMessage("the example needs otherFilter()")
                    .isNull();
            return;
        }
        send(other).assertSucceeded();
        send(next(other, send(first))).assertRejected();
    }
}
