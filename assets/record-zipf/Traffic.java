import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes records whose keys follow Zipf's law: the customer of rank n is drawn 1/n as often as the first.
 *
 * <p>Kafka's default partitioner hashes the keys. The key set was chosen so that the busy partitions collide. Of 12
 * partitions, the numbers 0, 1 and 2 get 47 % of the records, and range gives them to one of four members. Roundrobin
 * gives one member the numbers 0, 4 and 8, which get 41 %. No single partition gets more than 20 %.
 */
final class Traffic {
    private static final int FIRST_CUSTOMER = 356_604;
    private static final int CUSTOMERS = 200;
    private static final double TOTAL_WEIGHT = IntStream.rangeClosed(1, CUSTOMERS).mapToDouble(rank -> 1.0 / rank).sum();
    private static final int BATCHES_PER_SECOND = 4;
    private static final String VALUE = "x".repeat(200);

    private final Map<String, Integer> recordsPerSecond = new ConcurrentHashMap<>();
    private final Random random = new Random(1);
    private final KafkaProducer<String, String> producer;

    Traffic(String broker) {
        producer = new KafkaProducer<>(Map.of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer());
        Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(this::writeBatch, 0, 1000 / BATCHES_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    /** Sets a topic's records per second, which are rounded down to a multiple of four. */
    void setRate(String topic, int rate) {
        recordsPerSecond.put(topic, rate);
    }

    private void writeBatch() {
        recordsPerSecond.forEach((topic, rate) -> {
            for (int written = 0; written < rate / BATCHES_PER_SECOND; written++) {
                producer.send(new ProducerRecord<>(topic, drawKey(), VALUE));
            }
        });
    }

    private String drawKey() {
        double weightLeft = random.nextDouble() * TOTAL_WEIGHT;
        int rank = 1;
        while (rank < CUSTOMERS && weightLeft >= 1.0 / rank) {
            weightLeft -= 1.0 / rank;
            rank++;
        }
        return "customer-" + (FIRST_CUSTOMER + rank - 1);
    }
}
