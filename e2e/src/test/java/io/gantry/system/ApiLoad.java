package io.gantry.system;

import static io.gantry.system.UpgradeInstallation.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/**
 * Calls a queue and the ECS API through each node in turn, with the SDK's default retries. Like a client whose endpoint
 * has the addresses of all nodes, it takes the next node if one refuses the connection. Any other error is a failure.
 */
final class ApiLoad implements AutoCloseable {
    private static final String QUEUE = "orders";
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final List<SqsClient> sqs;
    private final List<EcsClient> ecs;
    private final String cluster;
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(3);
    private final AtomicInteger numbers = new AtomicInteger();
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    ApiLoad(UpgradeInstallation site) {
        sqs = NODES.stream().map(node -> site.client(SqsClient.builder(), node)).toList();
        ecs = NODES.stream().map(site::ecs).toList();
        cluster = ecs.getFirst()
                .createCluster(r -> r.clusterName("tagged"))
                .cluster()
                .clusterArn();
        sqs.getFirst().createQueue(r -> r.queueName(QUEUE));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // verify() waits for further calls.
    void start() {
        Databases.SLOW
                .ignoring(SdkException.class)
                .value("the queue", () -> sqs.getFirst().receiveMessage(r -> r.queueUrl(QUEUE)));
        for (Runnable client : List.<Runnable>of(this::send, this::receive, this::writeAndRead)) {
            clients.scheduleWithFixedDelay(client, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void send() {
        String body = "m" + numbers.incrementAndGet();
        call("SendMessage", sqs, node -> {
            node.sendMessage(r -> r.queueUrl(QUEUE).messageBody(body));
            sent.add(body);
        });
    }

    private void receive() {
        call("ReceiveMessage", sqs, node -> {
            for (Message message : node.receiveMessage(
                            r -> r.queueUrl(QUEUE).maxNumberOfMessages(10).waitTimeSeconds(1))
                    .messages()) {
                received.add(message.body());
                call(
                        "DeleteMessage",
                        sqs,
                        next -> next.deleteMessage(r -> r.queueUrl(QUEUE).receiptHandle(message.receiptHandle())));
            }
        });
    }

    private void writeAndRead() {
        Tag tag = Tag.builder()
                .key("number")
                .value("n" + numbers.incrementAndGet())
                .build();
        call(
                "TagResource",
                ecs,
                node -> node.tagResource(r -> r.resourceArn(cluster).tags(tag)));
        call(
                "ListTagsForResource",
                ecs,
                node -> assertThat(node.listTagsForResource(r -> r.resourceArn(cluster))
                                .tags())
                        .containsExactly(tag));
    }

    private <C> void call(String operation, List<C> nodes, Consumer<C> call) {
        int number = counts.merge(operation, 1, Integer::sum);
        for (int attempt = 0; ; attempt++) {
            try {
                call.accept(nodes.get((number + attempt) % nodes.size()));
                return;
            } catch (RuntimeException | AssertionError failure) {
                if (attempt == 1 || !isRefused(failure)) {
                    failures.add(Instant.now() + " " + operation + ": " + failure);
                    return;
                }
            }
        }
    }

    private static boolean isRefused(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .anyMatch(ConnectException.class::isInstance);
    }

    /** No call may have failed, and each message must have arrived. */
    void verify() {
        Map<String, Integer> before = Map.copyOf(counts);
        Set<String> expected = Set.copyOf(sent);
        Await.PROCESSES.until(
                "more calls", () -> before.keySet().stream().allMatch(name -> counts.get(name) > before.get(name)));
        Await.PROCESSES.until("all messages", () -> received.containsAll(expected));
        System.out.printf("%s, %d failed; %d messages sent and received%n", counts, failures.size(), expected.size());
        assertThat(counts).hasSize(5);
        assertThat(failures).isEmpty();
    }

    @Override
    public void close() {
        clients.close();
    }
}
