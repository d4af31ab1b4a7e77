package lagtop;

import static lagtop.Clients.offsets;
import static lagtop.Clients.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;

/** Commands that write records and commits, with plain and transactional producers and a standalone consumer. */
final class Producing {
    private final Clients clients;
    private final Map<String, KafkaProducer<byte[], byte[]>> transactions = new ConcurrentHashMap<>();
    private KafkaProducer<byte[], byte[]> plain;
    private KafkaProducer<byte[], byte[]> coordinator;

    Producing(Clients clients) {
        this.clients = clients;
    }

    void addTo(Map<String, Tool.Command> commands) {
        commands.put("produce", a -> send(plain(a), a));
        commands.put("produce_each", a -> sendEach(plain(a), a));
        commands.put("produce_at", a -> produceAt(plain(a), a));
        commands.put("commit_at", this::commitAt);
        commands.put("member_at", this::memberAt);
        commands.put("commit_as_members", this::commitAsMembers);
        commands.put("begin", a -> {
            String id = a.get("transaction").asText();
            Map<String, Object> config = clients.config(a);
            config.put("transactional.id", id);
            config.put("transaction.timeout.ms", text(a, "timeout", "600000"));
            KafkaProducer<byte[], byte[]> producer = producer(config);
            producer.initTransactions();
            producer.beginTransaction();
            transactions.put(id, producer);
            return true;
        });
        commands.put("send", a -> send(transactions.get(a.get("transaction").asText()), a));
        commands.put("send_offsets", this::sendOffsets);
        commands.put("end", a -> {
            try (var producer = transactions.remove(a.get("transaction").asText())) {
                if (a.get("commit").asBoolean()) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
            return true;
        });
        commands.put("commit_standalone", a -> {
            Map<String, Object> config = clients.config(a);
            config.put("group.id", a.get("group").asText());
            config.put("enable.auto.commit", "false");
            var bytes = new ByteArrayDeserializer();
            try (var consumer = new KafkaConsumer<>(config, bytes, bytes)) {
                var commits = offsets(a.get("offsets"));
                consumer.assign(commits.keySet());
                consumer.commitSync(commits);
            }
            return true;
        });
    }

    @SuppressWarnings("removal") // The deprecated constructor is the one for a group without members.
    private Object sendOffsets(JsonNode a) {
        KafkaProducer<byte[], byte[]> producer = transactions.get(a.get("transaction").asText());
        var group = new ConsumerGroupMetadata(a.get("group").asText());
        producer.sendOffsetsToTransaction(offsets(a.get("offsets")), group);
        producer.flush();
        return true;
    }

    private synchronized KafkaProducer<byte[], byte[]> plain(JsonNode a) {
        if (plain == null) {
            plain = producer(clients.config(a));
        }
        return plain;
    }

    /** Sends a record with each of "timestamps", which is also its key. Returns their [offset, timestamp] from the log. */
    private static Object produceAt(KafkaProducer<byte[], byte[]> producer, JsonNode a) throws Exception {
        String topic = a.get("topic").asText();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (JsonNode timestamp : a.get("timestamps")) {
            byte[] key = timestamp.asText().getBytes(StandardCharsets.UTF_8);
            sent.add(producer.send(new ProducerRecord<>(
                topic, a.get("partition").asInt(), timestamp.asLong(), key, new byte[16])));
        }
        List<List<Long>> written = new ArrayList<>();
        for (var record : sent) {
            var metadata = record.get();
            written.add(List.of(metadata.offset(), metadata.timestamp()));
        }
        return written;
    }

    /**
     * Writes commits of the past into __consumer_offsets: [topic, partition, offset, timestamp]. The coordinator does
     * not learn of them, so commit the newest state as a consumer afterwards.
     */
    private Object commitAt(JsonNode a) throws Exception {
        KafkaProducer<byte[], byte[]> producer = coordinator(a);
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (JsonNode commit : a.get("commits")) {
            var key = ByteBuffer.allocate(1024).putShort((short) 1);
            put(put(key, a.get("group").asText()), commit.get(0).asText()).putInt(commit.get(1).asInt());
            long at = commit.get(3).asLong();
            var value = ByteBuffer.allocate(64).putShort((short) 3).putLong(commit.get(2).asLong()).putInt(-1);
            put(value, "").putLong(at);
            sent.add(producer.send(new ProducerRecord<>(
                "__consumer_offsets", a.get("partition").asInt(), at, bytes(key), bytes(value))));
        }
        for (var record : sent) {
            record.get();
        }
        return true;
    }

    /**
     * Writes into __consumer_offsets that a classic group has had one member, with one partition, since "at". The
     * coordinator learns of it when it loads the partition again.
     */
    private Object memberAt(JsonNode a) throws Exception {
        var partition = new TopicPartition(a.get("topic").asText(), 0);
        var subscription = new ConsumerPartitionAssignor.Subscription(List.of(partition.topic()));
        var assignment = new ConsumerPartitionAssignor.Assignment(List.of(partition));
        long at = a.get("at").asLong();
        var member = new GroupMetadataValue.MemberMetadata()
            .setMemberId("member").setClientId("client").setClientHost("/127.0.0.1")
            .setRebalanceTimeout(300_000).setSessionTimeout(3_600_000)
            .setSubscription(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription)))
            .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(assignment)));
        var value = new GroupMetadataValue()
            .setProtocolType("consumer").setProtocol("range").setGeneration(1).setLeader("member")
            .setCurrentStateTimestamp(at).setMembers(List.of(member));
        var key = put(ByteBuffer.allocate(1024).putShort((short) 2), a.get("group").asText());
        coordinator(a).send(new ProducerRecord<>("__consumer_offsets", a.get("partition").asInt(), at, bytes(key),
            MessageUtil.toVersionPrefixedBytes((short) 3, value))).get();
        return true;
    }

    /** Commits for members that "member_at" wrote: [group, topic, offset]. A transaction takes the member's id. */
    @SuppressWarnings("removal") // No other constructor names a member.
    private synchronized Object commitAsMembers(JsonNode a) {
        KafkaProducer<byte[], byte[]> producer = transactions.computeIfAbsent("members", id -> {
            Map<String, Object> config = clients.config(a);
            config.put("transactional.id", id);
            KafkaProducer<byte[], byte[]> created = producer(config);
            created.initTransactions();
            return created;
        });
        producer.beginTransaction();
        for (JsonNode commit : a.get("commits")) {
            var partition = new TopicPartition(commit.get(1).asText(), 0);
            var member = new ConsumerGroupMetadata(commit.get(0).asText(), 1, "member", Optional.empty());
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(commit.get(2).asLong())), member);
        }
        producer.commitTransaction();
        return true;
    }

    /** Brokers let no other client write to __consumer_offsets. */
    private synchronized KafkaProducer<byte[], byte[]> coordinator(JsonNode a) {
        if (coordinator == null) {
            Map<String, Object> config = clients.config(a);
            config.put("client.id", "__admin_client");
            // A coordinator takes commits with a producer id for those of an open transaction.
            config.put("enable.idempotence", "false");
            coordinator = producer(config);
        }
        return coordinator;
    }

    private static ByteBuffer put(ByteBuffer buffer, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return buffer.putShort((short) bytes.length).put(bytes);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> config) {
        config.putIfAbsent("linger.ms", "1");
        // A broker that does not lead a new partition yet may reject the first batch and accept the second. The first
        // one then stays out of order forever. With one request at a time this cannot happen.
        config.putIfAbsent("max.in.flight.requests.per.connection", "1");
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Sends a record to each of the first "partitions" partitions of every topic, and waits for all of them. */
    private static Object sendEach(KafkaProducer<byte[], byte[]> producer, JsonNode a) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (JsonNode topic : a.get("topics")) {
            for (int partition = 0; partition < a.get("partitions").asInt(); partition++) {
                sent.add(producer.send(new ProducerRecord<>(topic.asText(), partition, null, new byte[16])));
            }
        }
        for (var future : sent) {
            future.get();
        }
        return sent.size();
    }

    /** Sends "count" records of "size" bytes. Returns the offset of the last one. */
    private static Object send(KafkaProducer<byte[], byte[]> producer, JsonNode a) throws Exception {
        String topic = a.get("topic").asText();
        int partition = a.get("partition").asInt();
        byte[] value = new byte[a.path("size").asInt(16)];
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < a.get("count").asInt(); i++) {
            byte[] key = ("k" + i).getBytes(java.nio.charset.StandardCharsets.UTF_8);
            sent.add(producer.send(new ProducerRecord<>(topic, partition, key, value)));
        }
        long last = -1;
        for (var future : sent) {
            last = future.get().offset();
        }
        return last;
    }
}
