package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** One connection that uses the benchmark's queue, with messages of 1 KiB. */
final class QueueClient implements AutoCloseable {
    private static final String NAME = "bench";

    private final HttpConnection connection;

    QueueClient(int port) throws IOException {
        connection = new HttpConnection(port);
    }

    private JsonObject call(String operation, JsonObject input) throws IOException {
        return new ApiRequest(ApiRequest.Service.SQS, operation, input).ask(connection);
    }

    private JsonObject onQueue(String operation, JsonObject input) throws IOException {
        return call(operation, input.put("QueueUrl", NAME));
    }

    /** Returns once its engine has stored and deleted a message. */
    void createQueue() throws IOException {
        call("CreateQueue", JsonObject.of("QueueName", NAME));
        pass(1);
    }

    void send(int batch) throws IOException {
        onQueue(
                "SendMessageBatch",
                JsonObject.of(
                        "Entries",
                        IntStream.range(0, batch)
                                .mapToObj(i -> JsonObject.of("Id", "m" + i, "MessageBody", "x".repeat(1_024)))
                                .toList()));
    }

    JsonArray receive(int batch, int waitSeconds) throws IOException {
        return onQueue("ReceiveMessage", JsonObject.of("MaxNumberOfMessages", batch, "WaitTimeSeconds", waitSeconds))
                .getJsonArray("Messages", JsonArray.of());
    }

    /** Returns how many were deleted. */
    int delete(JsonArray messages) throws IOException {
        List<JsonObject> receipts = IntStream.range(0, messages.size())
                .mapToObj(i -> JsonObject.of(
                        "Id",
                        "m" + i,
                        "ReceiptHandle",
                        messages.getJsonObject(i).getString("ReceiptHandle")))
                .toList();
        return receipts.isEmpty()
                ? 0
                : onQueue("DeleteMessageBatch", JsonObject.of("Entries", receipts))
                        .getJsonArray("Successful")
                        .size();
    }

    /** Sends, receives and deletes a batch; returns how many were deleted. */
    int pass(int batch) throws IOException {
        send(batch);
        return delete(receive(batch, 0));
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
