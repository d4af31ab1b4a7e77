package lagtop.assignor;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;

/**
 * Follows the plan in the settings that {@code lagtop plan --format properties} prints.
 *
 * <p>A plan is a list of sets of partitions. Each set goes to the member that it names, or else to the member that owns
 * most of it. What the plan does not cover is dealt in turn.
 */
public final class PlannedAssignor implements ConsumerPartitionAssignor, Configurable {
    /** This member's name in the plan, if that is neither its {@code group.instance.id} nor its {@code client.id}. */
    public static final String MEMBER_CONFIG = "lagtop.member";

    private static final Pattern SET_KEY = Pattern.compile("lagtop\\.plan\\.(\\d{1,9})\\.partitions");
    private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,9})");
    /** What a coordinator appends to the instance id or the client id to make a member id. */
    private static final Pattern UUID_SUFFIX = Pattern.compile("-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}$");

    private final List<PlannedSet> plan = new ArrayList<>();
    private String ownName = "";

    /** Partitions for one member, the busiest first. */
    private static final class PlannedSet {
        final List<TopicPartition> partitions = new ArrayList<>();
        String member;
    }

    private static final class Member {
        final String id;
        final String name;
        final Set<String> topics;
        final Set<TopicPartition> owned;
        final List<TopicPartition> target = new ArrayList<>();
        PlannedSet set;
        int unplanned;

        Member(String id, Subscription subscription) {
            ByteBuffer given = subscription.userData();
            this.id = id;
            this.name = given != null && given.hasRemaining()
                ? StandardCharsets.UTF_8.decode(given.duplicate()).toString()
                : UUID_SUFFIX.matcher(id).replaceFirst("");
            this.topics = new HashSet<>(subscription.topics());
            this.owned = new HashSet<>(subscription.ownedPartitions());
        }

        /** Returns how much of a set it owns. The set's busiest partition breaks a tie. */
        int claim(PlannedSet set) {
            int count = (int) set.partitions.stream().filter(owned::contains).count();
            return 2 * count + (owned.contains(set.partitions.get(0)) ? 1 : 0);
        }
    }

    @Override
    public String name() {
        return "lag-balanced";
    }

    @Override
    public List<RebalanceProtocol> supportedProtocols() {
        return List.of(RebalanceProtocol.COOPERATIVE, RebalanceProtocol.EAGER);
    }

    @Override
    public void configure(Map<String, ?> config) {
        ownName = text(config, MEMBER_CONFIG);
        Map<Integer, PlannedSet> sets = new TreeMap<>();
        for (String key : config.keySet()) {
            Matcher number = SET_KEY.matcher(key);
            if (!number.matches()) {
                continue;
            }
            PlannedSet set = new PlannedSet();
            set.member = text(config, "lagtop.plan." + number.group(1) + ".member");
            for (String item : text(config, key).split(",")) {
                Matcher parts = PARTITION.matcher(item.trim());
                if (!parts.matches()) {
                    throw new ConfigException(key, config.get(key), "Write partitions like orders-0,orders-3");
                }
                set.partitions.add(new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))));
            }
            sets.put(Integer.valueOf(number.group(1)), set);
        }
        plan.clear();
        plan.addAll(sets.values());
    }

    private static String text(Map<String, ?> config, String key) {
        return config.get(key) == null ? "" : config.get(key).toString().trim();
    }

    @Override
    public ByteBuffer subscriptionUserData(Set<String> topics) {
        return StandardCharsets.UTF_8.encode(ownName);
    }

    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
        List<Member> members = new ArrayList<>();
        new TreeMap<>(group.groupSubscription()).forEach((id, subscription) -> members.add(new Member(id, subscription)));
        Set<TopicPartition> left = members.stream().flatMap(member -> member.topics.stream()).distinct()
            .flatMap(topic -> cluster.partitionsForTopic(topic).stream())
            .map(info -> new TopicPartition(info.topic(), info.partition()))
            .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
            .collect(Collectors.toCollection(LinkedHashSet::new));
        int share = left.size() / Math.max(1, members.size());
        Set<TopicPartition> owned = members.stream().flatMap(member -> member.owned.stream()).collect(Collectors.toSet());

        matchSets(members, owned);
        for (Member member : members) {
            for (TopicPartition partition : member.set == null ? List.<TopicPartition>of() : member.set.partitions) {
                if (member.topics.contains(partition.topic()) && left.remove(partition)) {
                    member.target.add(partition);
                }
            }
        }
        // The sets are about equally busy, so a small one has the busiest partitions, and comes last.
        Comparator<Member> turn = Comparator.comparing((Member member) -> member.set != null)
            .thenComparingInt(member -> member.unplanned).thenComparingInt(member -> -member.target.size());
        for (TopicPartition partition : left) {
            Member taker = members.stream().filter(member -> member.topics.contains(partition.topic()))
                .min(turn.thenComparing(member -> !member.owned.contains(partition))).orElseThrow();
            taker.target.add(partition);
            taker.unplanned++;
        }
        members.forEach(member -> fill(member, member.set == null ? Math.max(1, share) : 1, members));

        // A partition that changes hands waits for the next rebalance, which its owner starts when it has let go.
        Map<String, Assignment> assignments = new HashMap<>();
        for (Member member : members) {
            member.target.removeIf(partition -> owned.contains(partition) && !member.owned.contains(partition));
            assignments.put(member.id, new Assignment(member.target));
        }
        return new GroupAssignment(assignments);
    }

    /** Gives the sets to members: by name, then by what they own, and then to any that subscribes. */
    private void matchSets(List<Member> members, Set<TopicPartition> owned) {
        Set<PlannedSet> open = new LinkedHashSet<>(plan);
        Map<String, List<Member>> byName = members.stream().collect(Collectors.groupingBy(member -> member.name));
        for (PlannedSet set : plan) {
            List<Member> named = byName.getOrDefault(set.member, List.of());
            if (named.size() == 1 && named.get(0).set == null && open.remove(set)) {
                named.get(0).set = set;
            }
        }
        List<Map.Entry<Member, PlannedSet>> claims = new ArrayList<>();
        for (PlannedSet set : open) {
            members.stream().filter(member -> member.claim(set) > 0).forEach(member -> claims.add(Map.entry(member, set)));
        }
        // Of two equal claims, the one that takes less from others wins.
        Comparator<Map.Entry<Member, PlannedSet>> strongest = Comparator.comparingInt(it -> -it.getKey().claim(it.getValue()));
        claims.sort(strongest.thenComparingLong(it -> it.getValue().partitions.stream().filter(owned::contains).count()));
        for (Map.Entry<Member, PlannedSet> claim : claims) {
            if (claim.getKey().set == null && open.remove(claim.getValue())) {
                claim.getKey().set = claim.getValue();
            }
        }
        for (PlannedSet set : open) {
            members.stream().filter(member -> member.set == null && member.topics.contains(set.partitions.get(0).topic()))
                .findFirst().ifPresent(member -> member.set = set);
        }
    }

    /** Takes partitions from the members with the most, which keep their busiest, until the taker has enough. */
    private static void fill(Member taker, int enough, List<Member> members) {
        Predicate<TopicPartition> isSubscribed = partition -> taker.topics.contains(partition.topic());
        while (taker.target.size() < enough) {
            Member giver = members.stream().filter(member -> member.target.size() > taker.target.size() + 1)
                .filter(member -> member.target.stream().skip(1).anyMatch(isSubscribed))
                .max(Comparator.comparingInt(member -> member.target.size())).orElse(null);
            if (giver == null) {
                return;
            }
            TopicPartition partition = giver.target.stream().skip(1).filter(isSubscribed).findFirst().orElseThrow();
            giver.target.remove(partition);
            taker.target.add(partition);
        }
    }
}
