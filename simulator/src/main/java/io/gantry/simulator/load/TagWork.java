package io.gantry.simulator.load;

import io.gantry.simulator.check.AnswersAgree;
import io.gantry.simulator.history.Recorder;
import io.gantry.simulator.history.Register.Action;
import io.gantry.simulator.history.Register.Read;
import io.gantry.simulator.history.Register.Write;
import io.gantry.simulator.load.Client.Result;
import io.gantry.simulator.node.ControlNode;
import java.util.List;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TagResourceRequest;
import software.amazon.awssdk.services.ecs.model.TagResourceResponse;

/** Writes and reads a few shared tags as registers for the linearizability check. Each value is written once. */
final class TagWork {
    private static final List<String> REGISTERS = List.of("r0", "r1", "r2");

    private final User user;
    private final UserContext context;
    private final SplittableRandom random;
    private final String arn;
    private int written;

    TagWork(User user, UserContext context) {
        this.user = user;
        this.context = context;
        this.random = user.random();
        this.arn = "arn:aws:ecs:%s:%s:cluster/%s"
                .formatted(
                        ControlNode.DEFAULT_IDENTITY.region(),
                        ControlNode.DEFAULT_IDENTITY.account(),
                        context.cluster());
    }

    void work(Runnable then) {
        if (random.nextBoolean()) {
            write(REGISTERS.get(random.nextInt(REGISTERS.size())), then);
        } else {
            read(then);
        }
    }

    private Recorder<Action<String>, String>.Pending begin(String operation, String register, Action<String> action) {
        return context.answers().registers().begin(user.number(), operation, register, action);
    }

    private void write(String register, Runnable then) {
        String value = user.name() + '-' + ++written;
        var pending = begin("TagResource", register, new Write<>(value));
        var request = TagResourceRequest.builder()
                .resourceArn(arn)
                .tags(Tag.builder().key(register).value(value).build())
                .build();
        user.call(request, TagResourceResponse.class, result -> {
            switch (result) {
                case Result.Done<?> _ -> pending.ok(value);
                case Result.Unknown<?>(var why) -> pending.unknown(why);
                case Result.Refused<?>(var error, var _) -> pending.failed(error);
            }
            // Followers lag on a bad network, so a read right after a write tests most.
            if (context.world().network().isNormal()) {
                then.run();
            } else {
                read(then);
            }
        });
    }

    /** One call reads all registers; for each of them that counts as a call of its own. */
    private void read(Runnable then) {
        List<Recorder<Action<String>, String>.Pending> reads = REGISTERS.stream()
                .map(each -> begin("ListTagsForResource", each, new Read<>()))
                .toList();
        var request = ListTagsForResourceRequest.builder().resourceArn(arn).build();
        user.call(request, ListTagsForResourceResponse.class, result -> {
            if (result instanceof Result.Done<ListTagsForResourceResponse>(var found)) {
                for (int i = 0; i < reads.size(); i++) {
                    reads.get(i).ok(value(found, REGISTERS.get(i)));
                }
            }
            then.run();
        });
    }

    private static String value(ListTagsForResourceResponse found, String register) {
        return found.tags().stream()
                .filter(tag -> tag.key().equals(register))
                .map(Tag::value)
                .findFirst()
                .orElse(AnswersAgree.NOTHING);
    }
}
