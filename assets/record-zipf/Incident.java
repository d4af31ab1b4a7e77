import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Plays an incident while lagtop records it. The orders double, and one of the four members of invoicing falls behind.
 * The group is then restarted with the settings that {@code lagtop plan} prints, and catches up.
 *
 * <p>The other groups show an idle member, a rebalance storm and a change of the topic hash.
 */
public final class Incident {
    private static final Map<String, Integer> PARTITIONS = Map.of("orders", 12, "stock", 2, "logins", 4, "products", 4, "emails", 3);

    private final String broker;
    private final String lagtop;
    private final String recording;
    private Instant recordingStart;

    private Incident(String broker, String lagtop, String recording) {
        this.broker = broker;
        this.lagtop = lagtop;
        this.recording = recording;
    }

    /** Takes the broker's address, the path of lagtop, and the path of the new recording. */
    public static void main(String[] args) {
        // The producer's thread would keep the process alive, also after a failure.
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            new Incident(args[0], args[1], args[2]).play(admin);
        } catch (Exception failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private void play(Admin admin) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        PARTITIONS.forEach((topic, partitions) -> topics.add(new NewTopic(topic, partitions, (short) 1)));
        admin.createTopics(topics).all().get();

        List<Member> invoicing = startGroup("invoicing", 4, "orders", Map.of());
        List<Member> fraudCheck = startGroup("fraud-check", 2, "logins", Map.of("max.poll.interval.ms", "10000"));
        startGroup("inventory-sync", 3, "stock", Map.of());
        startGroup("search-indexer", 2, "products", Map.of("group.protocol", "consumer"));
        startGroup("mailer", 1, "emails", Map.of());

        Traffic traffic = new Traffic(broker);
        Map.of("orders", 136, "stock", 12, "logins", 16, "products", 24, "emails", 8).forEach(traffic::setRate);
        // The groups form and make their first commits before the recording begins.
        Thread.sleep(25_000);

        Process recorder = new ProcessBuilder(lagtop, "record", "-b", broker, "--for", "14m", "--output", recording).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(recorder::destroy));
        recordingStart = Instant.now();

        waitUntil(100, "the orders double");
        traffic.setRate("orders", 272);

        for (int second = 160; second <= 320; second += 40) {
            waitUntil(second, "a member of fraud-check polls too late");
            fraudCheck.get(0).stall(Duration.ofSeconds(15));
        }

        waitUntil(330, "products gets two more partitions");
        admin.createPartitions(Map.of("products", NewPartitions.increaseTo(6))).all().get();

        waitUntil(380, "lagtop makes its plan");
        Properties plan = planSettings("invoicing");
        for (int index = 0; index < invoicing.size(); index++) {
            waitUntil(390 + 10 * index, "invoicing-" + (index + 1) + " restarts with the plan");
            invoicing.get(index).stop();
            Thread.sleep(2_000);
            invoicing.get(index).start(plan);
        }

        if (recorder.waitFor() != 0) {
            throw new IOException("lagtop record failed");
        }
    }

    private List<Member> startGroup(String group, int size, String topic, Map<String, String> settings) {
        Properties added = new Properties();
        added.putAll(settings);
        List<Member> members = new ArrayList<>();
        for (int number = 1; number <= size; number++) {
            Member member = new Member(broker, group, number, List.of(topic));
            member.start(added);
            members.add(member);
        }
        return members;
    }

    /** Returns the settings of the lag-balanced plan, as lagtop prints them for the recording so far. */
    private Properties planSettings(String group) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(lagtop, "plan", recording, "-g", group, "--format", "properties");
        Process planner = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String printed = new String(planner.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (planner.waitFor() != 0) {
            throw new IOException("lagtop plan failed");
        }
        System.out.print(printed);
        Properties settings = new Properties();
        settings.load(new StringReader(printed));
        return settings;
    }

    /** Sleeps until that second of the recording, and prints what happens next. */
    private void waitUntil(int second, String step) throws InterruptedException {
        Thread.sleep(Math.max(0, Duration.between(Instant.now(), recordingStart.plusSeconds(second)).toMillis()));
        System.out.println(Instant.now() + " " + step);
    }
}
