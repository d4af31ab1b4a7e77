// This program adds to each group on standard input what sarama, kafka-go or franz-go assigns.
package main

import (
	"encoding/json"
	"log"
	"maps"
	"os"
	"slices"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

type group struct {
	Client    string              `json:"client"`
	Assignor  string              `json:"assignor"`
	Members   map[string][]string `json:"members"`
	Instances map[string]string   `json:"instances"`
	Topics    map[string]int32    `json:"topics"`
	// The partitions by member and topic. Each library has a type of its own for them.
	Expected any `json:"expected"`
}

func withSarama(g group) (any, error) {
	strategy := sarama.NewBalanceStrategyRange()
	if g.Assignor == "roundrobin" {
		strategy = sarama.NewBalanceStrategyRoundRobin()
	}
	members := map[string]sarama.ConsumerGroupMemberMetadata{}
	for id, topics := range g.Members {
		members[id] = sarama.ConsumerGroupMemberMetadata{Topics: topics}
	}
	partitions := map[string][]int32{}
	for topic, count := range g.Topics {
		for number := range count {
			partitions[topic] = append(partitions[topic], number)
		}
	}
	return strategy.Plan(members, partitions)
}

func withKafkaGo(g group) (any, error) {
	var balancer kafka.GroupBalancer = kafka.RangeGroupBalancer{}
	if g.Assignor == "roundrobin" {
		balancer = kafka.RoundRobinGroupBalancer{}
	}
	var members []kafka.GroupMember
	for id, topics := range g.Members {
		members = append(members, kafka.GroupMember{ID: id, Topics: topics})
	}
	var partitions []kafka.Partition
	for topic, count := range g.Topics {
		for number := range int(count) {
			partitions = append(partitions, kafka.Partition{Topic: topic, ID: number})
		}
	}
	return balancer.AssignGroups(members, partitions), nil
}

func withFranzGo(g group) (any, error) {
	balancer := kgo.RangeBalancer()
	if g.Assignor == "roundrobin" {
		balancer = kgo.RoundRobinBalancer()
	}
	// The leader sorts the members before it calls a balancer. A drawn group is either all static or all dynamic.
	ids := slices.Sorted(maps.Keys(g.Members))
	slices.SortStableFunc(ids, func(a, b string) int {
		return slices.Compare([]byte(g.Instances[a]), []byte(g.Instances[b]))
	})
	var members []kmsg.JoinGroupResponseMember
	for _, id := range ids {
		member := kmsg.JoinGroupResponseMember{MemberID: id}
		member.ProtocolMetadata = balancer.JoinGroupMetadata(g.Members[id], nil, 0)
		if instance, isStatic := g.Instances[id]; isStatic {
			member.InstanceID = &instance
		}
		members = append(members, member)
	}
	leader, _, err := balancer.MemberBalancer(members)
	if err != nil {
		return nil, err
	}
	plan, err := leader.(*kgo.ConsumerBalancer).BalanceOrError(g.Topics)
	if err != nil {
		return nil, err
	}
	return plan.(*kgo.BalancePlan).AsMemberIDMap(), nil
}

func main() {
	libraries := map[string]func(group) (any, error){"sarama": withSarama, "kafka-go": withKafkaGo, "franz-go": withFranzGo}
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var g group
		err := input.Decode(&g)
		if err == nil {
			g.Expected, err = libraries[g.Client](g)
		}
		if err == nil {
			err = output.Encode(g)
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
