import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A Java consumer in a thread of its own. It sleeps for each record, and so reads at most 100 records a second. */
final class Member {
    private static final long MILLIS_PER_RECORD = 10;

    private final Properties settings = new Properties();
    private final List<String> topics;
    private Thread thread;
    private volatile boolean isRunning;
    private volatile Duration nextStall = Duration.ZERO;

    Member(String broker, String group, int number, List<String> topics) {
        this.topics = topics;
        settings.put("bootstrap.servers", broker);
        settings.put("group.id", group);
        settings.put("client.id", group + "-" + number);
        settings.put("auto.offset.reset", "earliest");
        settings.put("auto.commit.interval.ms", "1000");
        settings.put("max.poll.records", "50");
        // At this speed, the default of 1 MB would keep a member on one partition for most of a minute.
        settings.put("max.partition.fetch.bytes", "32768");
    }

    /** Starts the consumer. The given settings are added to those that it had. */
    void start(Properties added) {
        settings.putAll(added);
        isRunning = true;
        thread = new Thread(this::consume);
        thread.setDaemon(true);
        thread.start();
    }

    /** Finishes the batch, commits and leaves the group, as an application does when it is deployed. */
    void stop() throws InterruptedException {
        isRunning = false;
        thread.join();
    }

    /** Makes the next batch take this much longer. */
    void stall(Duration time) {
        nextStall = time;
    }

    private void consume() {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(topics);
            while (isRunning) {
                int records = consumer.poll(Duration.ofMillis(500)).count();
                Thread.sleep(records * MILLIS_PER_RECORD);
                if (!nextStall.isZero()) {
                    Thread.sleep(nextStall.toMillis());
                    nextStall = Duration.ZERO;
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
