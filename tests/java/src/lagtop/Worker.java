package lagtop;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.Processor;

/**
 * An application of the diagnosis benchmark: a consumer or Kafka Streams with default settings, which sleeps for each
 * record. {@code WorkerSpec} in benches/diagnosis/worker.rs describes its arguments.
 */
final class Worker extends Thread {
    private static final long RESTART_DELAY_MS = 5000;
    /** Sleeps are collected up to this length, which saves wake-ups. */
    private static final long SLEEP_MS = 100;

    private final JsonNode spec;
    private final Map<String, Object> config;
    private final Path stateDir;
    private final Set<Long> lateSeconds = ConcurrentHashMap.newKeySet();
    private volatile int lastPartition = -1;
    private volatile boolean stopping;
    private long busyUntil;

    private Worker(JsonNode spec, Path stateDir) {
        this.spec = spec;
        this.config = new HashMap<>(Clients.strings(spec.get("config")));
        this.stateDir = stateDir;
        setDaemon(true);
    }

    static void addTo(Map<String, Tool.Command> commands, Path dir) {
        Map<Integer, Worker> workers = new ConcurrentHashMap<>();
        AtomicInteger next = new AtomicInteger();
        commands.put("worker_start", a -> {
            int number = next.getAndIncrement();
            workers.put(number, new Worker(a, dir.resolve("worker-" + number)));
            workers.get(number).start();
            return number;
        });
        commands.put("worker_state", a -> {
            Worker worker = workers.get(a.asInt());
            return Map.of("late_seconds", List.copyOf(worker.lateSeconds), "last_partition", worker.lastPartition);
        });
        commands.put("worker_stop", a -> {
            workers.get(a.asInt()).stopping = true;
            workers.get(a.asInt()).join();
            return true;
        });
    }

    @Override
    public void run() {
        if (spec.get("library").asText().startsWith("streams")) {
            stream();
        }
        while (!stopping) {
            consume();
            pause(RESTART_DELAY_MS);
        }
    }

    /** Runs one consumer until it is stopped, exits at the poison record, or has reached its lifetime. */
    private void consume() {
        // The default client id of the first consumer in a process. Here all of them share a JVM.
        config.putIfAbsent("client.id", "consumer-" + config.get("group.id") + "-1");
        long lifetime = spec.get("lifetime_ms").asLong();
        long ends = lifetime > 0 ? System.currentTimeMillis() + lifetime : Long.MAX_VALUE;
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(Clients.list(spec.get("topics")));
            while (!stopping && System.currentTimeMillis() < ends) {
                var records = consumer.poll(Duration.ofSeconds(1));
                boolean failed = false;
                for (TopicPartition partition : records.partitions()) {
                    for (var record : records.records(partition)) {
                        boolean poison = record.key() != null;
                        if (poison || stopping) {
                            failed |= poison;
                            if (consumer.assignment().contains(partition)) {
                                consumer.seek(partition, record.offset());
                            }
                            break;
                        }
                        lastPartition = record.partition();
                        process(record.timestamp());
                    }
                }
                if (spec.get("commit_batches").asBoolean() && !records.isEmpty()) {
                    consumer.commitAsync(records.nextOffsets(), null);
                }
                if (failed && spec.get("exit_on_poison").asBoolean()) {
                    return;
                }
                pause(failed ? 500 : 0);
            }
        }
    }

    private void stream() {
        Properties properties = new Properties();
        properties.putAll(config);
        properties.put("application.id", properties.remove("group.id"));
        properties.put("state.dir", stateDir.toString());
        properties.put("default.key.serde", Serdes.ByteArraySerde.class);
        properties.put("default.value.serde", Serdes.ByteArraySerde.class);
        StreamsBuilder builder = new StreamsBuilder();
        var records = builder.stream(Clients.list(spec.get("topics")), Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()));
        if (spec.get("library").asText().equals("streams_repartition")) {
            records = records.selectKey((key, value) -> value).repartition();
        }
        records.process(() -> new Processor<byte[], byte[], Void, Void>() {
            @Override
            public void process(org.apache.kafka.streams.processor.api.Record<byte[], byte[]> record) {
                Worker.this.process(record.timestamp());
            }
        });
        try (KafkaStreams streams = new KafkaStreams(builder.build(), properties)) {
            streams.start();
            while (!stopping) {
                pause(1000);
            }
        }
    }

    /** Spends a record's time. It makes up for late wake-ups, so the capacity also holds on a busy machine. */
    private void process(long timestamp) {
        long now = System.currentTimeMillis();
        if (now - timestamp > spec.get("late_ms").asLong()) {
            lateSeconds.add(now / 1000);
        }
        long cost = spec.get(now < spec.get("onset_ms").asLong() ? "cost_ms" : "later_cost_ms").asLong();
        busyUntil = Math.max(busyUntil, now - 2 * SLEEP_MS) + cost;
        if (busyUntil - now >= SLEEP_MS) {
            pause(busyUntil - now);
        }
    }

    private void pause(long ms) {
        long until = System.currentTimeMillis() + ms;
        for (long left = ms; left > 0 && !stopping; left = until - System.currentTimeMillis()) {
            LockSupport.parkNanos(Math.min(left, 500) * 1_000_000);
        }
    }
}
