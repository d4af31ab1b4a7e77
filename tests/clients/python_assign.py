#!/usr/bin/env python3
"""Adds to each group on standard input what kafka-python or aiokafka assigns."""
import json
import sys
from types import SimpleNamespace
from typing import Any

from aiokafka.coordinator.assignors import range as aiokafka_range
from aiokafka.coordinator.assignors import roundrobin as aiokafka_roundrobin
from kafka.coordinator.assignors import range as kafka_range
from kafka.coordinator.assignors import roundrobin as kafka_roundrobin

ASSIGNORS = {
    ("aiokafka", "range"): aiokafka_range.RangePartitionAssignor,
    ("aiokafka", "roundrobin"): aiokafka_roundrobin.RoundRobinPartitionAssignor,
    ("kafka-python", "range"): kafka_range.RangePartitionAssignor,
    ("kafka-python", "roundrobin"): kafka_roundrobin.RoundRobinPartitionAssignor,
}


def assign(group: dict[str, Any]) -> dict[str, dict[str, list[int]]]:
    assignor = ASSIGNORS[group["client"], group["assignor"]]
    cluster = SimpleNamespace(partitions_for_topic=lambda topic: set(range(group["topics"][topic])))
    subscriptions = {id: assignor.metadata(topics) for id, topics in group["members"].items()}
    if group["client"] == "aiokafka":
        assigned = assignor.assign(cluster, subscriptions)
    else:
        members = [
            SimpleNamespace(member_id=id, group_instance_id=group["instances"].get(id), metadata=subscription)
            for id, subscription in subscriptions.items()
        ]
        assigned = assignor.assign(cluster, members)
    expected: dict[str, dict[str, list[int]]] = {}
    for id, assignment in assigned.items():
        for topic, partition in assignment.partitions():
            expected.setdefault(id, {}).setdefault(topic, []).append(partition)
    return expected


def main() -> None:
    for group in map(json.loads, sys.stdin):
        try:
            group["expected"] = assign(group)
        except KeyError:
            # kafka-python's round robin raises this when it has to pass over a member.
            group["expected_error"] = "KeyError"
        print(json.dumps(group, separators=(",", ":")))


if __name__ == "__main__":
    main()
