package lagtop;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import lagtop.assignor.PlannedAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Runs the planned assignor of examples/ through the rebalances of a cooperative group on topic "t". */
final class PlannedRounds {
    private static final int MAX_ROUNDS = 8;

    /** Takes "config", "partitions", and "owned" by member id. Returns what the members own after each rebalance. */
    static Object run(JsonNode group) {
        PlannedAssignor assignor = new PlannedAssignor();
        assignor.configure(Clients.strings(group.get("config")));
        List<PartitionInfo> infos = new ArrayList<>();
        for (int number = 0; number < group.get("partitions").asInt(); number++) {
            infos.add(new PartitionInfo("t", number, null, null, null));
        }
        Cluster cluster = new Cluster("c", List.of(), infos, Set.of(), Set.of());
        Map<String, List<Integer>> owned = new TreeMap<>();
        for (var member : group.get("owned").properties()) {
            owned.put(member.getKey(), new ArrayList<>());
            member.getValue().forEach(number -> owned.get(member.getKey()).add(number.asInt()));
        }
        List<Map<String, List<Integer>>> rounds = new ArrayList<>();
        for (boolean revoked = true; revoked && rounds.size() < MAX_ROUNDS; rounds.add(new TreeMap<>(owned))) {
            Map<String, Subscription> subscriptions = new HashMap<>();
            owned.forEach((id, numbers) -> subscriptions.put(id, new Subscription(List.of("t"), null,
                numbers.stream().map(number -> new TopicPartition("t", number)).toList())));
            revoked = false;
            for (var member : assignor.assign(cluster, new GroupSubscription(subscriptions)).groupAssignment().entrySet()) {
                List<Integer> now = member.getValue().partitions().stream().map(TopicPartition::partition).sorted().toList();
                revoked |= !now.containsAll(owned.put(member.getKey(), now));
            }
        }
        return rounds;
    }
}
