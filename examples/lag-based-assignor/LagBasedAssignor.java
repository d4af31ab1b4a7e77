package lagtop.assignor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Spreads each topic's lag over the members of a classic consumer group (KAFKA-5337).
 *
 * <p>The group's leader reads the lags in each rebalance. If it cannot do so within {@value #TIMEOUT_CONFIG}, it
 * assigns round robin. {@code lagtop plan --assignor lag-based} predicts the result.
 */
public final class LagBasedAssignor implements ConsumerPartitionAssignor, Configurable {
    /** How long a rebalance may wait for the lags, in milliseconds. */
    public static final String TIMEOUT_CONFIG = "lag.assignor.timeout.ms";

    private static final ConfigDef CONFIG = new ConfigDef().define(TIMEOUT_CONFIG, ConfigDef.Type.LONG, 5000L,
        ConfigDef.Range.atLeast(0), ConfigDef.Importance.LOW, "How long a rebalance may wait for the lags.");
    private static final System.Logger LOG = System.getLogger(LagBasedAssignor.class.getName());

    private Map<String, Object> consumerConfig = Map.of();
    private long timeoutMs;

    /** What a member has received of one topic so far. */
    private static final class Load {
        static final Comparator<Load> LIGHTEST_FIRST = Comparator.<Load>comparingInt(load -> load.partitions)
            .thenComparingLong(load -> load.lag).thenComparing(load -> load.member);

        final String member;
        int partitions;
        long lag;

        Load(String member) {
            this.member = member;
        }
    }

    @Override
    public String name() {
        return "lag-based";
    }

    @Override
    public void configure(Map<String, ?> config) {
        consumerConfig = new HashMap<>(config);
        timeoutMs = (Long) CONFIG.parse(config).get(TIMEOUT_CONFIG);
    }

    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
        Map<String, List<String>> subscriptions = new HashMap<>();
        group.groupSubscription().forEach((member, subscription) -> subscriptions.put(member, subscription.topics()));
        List<TopicPartition> partitions = subscriptions.values().stream().flatMap(List::stream).distinct()
            .flatMap(topic -> cluster.partitionsForTopic(topic).stream())
            .map(info -> new TopicPartition(info.topic(), info.partition())).collect(Collectors.toList());

        // On a thread of its own, so that the deadline also covers name resolution and the login.
        FutureTask<Map<TopicPartition, Long>> lags = new FutureTask<>(() -> readLags(partitions));
        Thread reader = new Thread(lags, "lag-based-assignor");
        reader.setDaemon(true);
        reader.start();
        try {
            Map<String, Assignment> assignments = new HashMap<>();
            assignByLag(lags.get(timeoutMs, TimeUnit.MILLISECONDS), subscriptions)
                .forEach((member, assigned) -> assignments.put(member, new Assignment(assigned)));
            return new GroupAssignment(assignments);
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(System.Logger.Level.WARNING, "Cannot read the lags; assigning round robin", e);
            return new RoundRobinAssignor().assign(cluster, group);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            lags.cancel(true);
        }
    }

    /**
     * Hands out each topic's partitions, the largest lag first. Each goes to the subscriber with the fewest partitions
     * of that topic, then the least lag in it, then the smallest member id.
     */
    public static Map<String, List<TopicPartition>> assignByLag(Map<TopicPartition, Long> lags,
                                                                Map<String, List<String>> subscriptions) {
        Map<String, List<TopicPartition>> assigned = new TreeMap<>();
        Map<String, PriorityQueue<Load>> subscribers = new HashMap<>();
        subscriptions.forEach((member, topics) -> {
            assigned.put(member, new ArrayList<>());
            topics.stream().distinct().forEach(topic ->
                subscribers.computeIfAbsent(topic, t -> new PriorityQueue<>(Load.LIGHTEST_FIRST)).add(new Load(member)));
        });
        List<TopicPartition> partitions = new ArrayList<>(lags.keySet());
        partitions.removeIf(partition -> !subscribers.containsKey(partition.topic()));
        partitions.sort(Comparator.comparing(TopicPartition::topic)
            .thenComparing(lags::get, Comparator.reverseOrder()).thenComparingInt(TopicPartition::partition));
        for (TopicPartition partition : partitions) {
            PriorityQueue<Load> queue = subscribers.get(partition.topic());
            Load lightest = queue.remove();
            assigned.get(lightest.member).add(partition);
            lightest.partitions++;
            lightest.lag += lags.get(partition);
            queue.add(lightest);
        }
        return assigned;
    }

    /** Returns a partition's lag. If {@code committed} is null, {@code auto.offset.reset} decides where reading starts. */
    public static long lag(long start, long end, OffsetAndMetadata committed, String reset) {
        long uncommitted = reset.equalsIgnoreCase("latest") ? end : start;
        return Math.max(0, end - (committed == null ? uncommitted : committed.offset()));
    }

    private Map<TopicPartition, Long> readLags(List<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        String group = consumerConfig.get(ConsumerConfig.GROUP_ID_CONFIG).toString();
        String reset = consumerConfig.getOrDefault(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "latest").toString();
        Admin admin = Admin.create(consumerConfig);
        try {
            var commits = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
            var starts = admin.listOffsets(request(partitions, OffsetSpec.earliest())).all();
            var ends = admin.listOffsets(request(partitions, OffsetSpec.latest())).all();
            Map<TopicPartition, Long> lags = new HashMap<>();
            for (TopicPartition partition : partitions) {
                lags.put(partition, lag(starts.get().get(partition).offset(), ends.get().get(partition).offset(),
                    commits.get().get(partition), reset));
            }
            return lags;
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static Map<TopicPartition, OffsetSpec> request(Collection<TopicPartition> partitions, OffsetSpec spec) {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec));
    }
}
