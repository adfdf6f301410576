package io.moldau.ops.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// One quorum queue, with publisher confirms and manual acknowledgements.
final class RabbitTransport implements Transport {

    private static final String QUEUE = "jobs";

    private final ConnectionFactory connections = new ConnectionFactory();
    private final ProcessHandle broker;
    private final Connection connection;
    private final Channel publisher;

    RabbitTransport(RabbitServer server) throws IOException, TimeoutException {
        broker = server.process();
        connections.setHost(RabbitServer.HOST);
        connections.setPort(server.port());
        connections.setAutomaticRecoveryEnabled(false);
        connection = connections.newConnection();
        publisher = connection.createChannel();
        publisher.queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum"));
        publisher.confirmSelect();
    }

    @Override
    public void send(int number, String value) throws IOException {
        publisher.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, value.getBytes(UTF_8));
    }

    @Override
    public void awaitConfirmations() throws Exception {
        publisher.waitForConfirmsOrDie(60_000);
    }

    @Override
    public Workers consume(Consumer<String> handler) {
        return new Workers(CONSUMERS, running -> {
            try (var own = connections.newConnection()) {
                var channel = own.createChannel();
                var arrived = new LinkedBlockingQueue<Delivery>();
                channel.basicQos(PREFETCH);
                channel.basicConsume(QUEUE, false, (_, delivery) -> arrived.add(delivery), _ -> {});
                while (running.getAsBoolean()) {
                    var first = arrived.poll(100, TimeUnit.MILLISECONDS);
                    if (first != null) {
                        var batch = new ArrayList<Delivery>();
                        batch.add(first);
                        arrived.drainTo(batch);
                        batch.forEach(it -> handler.accept(new String(it.getBody(), UTF_8)));
                        // One acknowledgement for all that has arrived, as a share consumer sends one for each poll.
                        channel.basicAck(batch.getLast().getEnvelope().getDeliveryTag(), true);
                    }
                }
            }
        });
    }

    @Override
    public ProcessHandle broker() {
        return broker;
    }

    @Override
    public void close() {
        connection.abort();
    }
}
