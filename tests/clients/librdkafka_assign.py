#!/usr/bin/env python3
"""Adds to each group on standard input what librdkafka assigns.

Usage: librdkafka_assign.py HOST:PORT

librdkafka does not export its assignors, so each group really runs on a broker, which must be a disposable one. The output has the
member ids that the broker made, and each group's topics get a prefix of their own.
"""
import json
import sys
import time
import uuid
from typing import Any

from confluent_kafka import Consumer, ConsumerGroupState
from confluent_kafka.admin import AdminClient, ConsumerGroupDescription, NewTopic

DEADLINE_SECONDS = 60


def start_member(address: str, name: str, group: dict[str, Any], id: str) -> Consumer:
    settings = {"bootstrap.servers": address, "group.id": name, "client.id": id, "heartbeat.interval.ms": 200}
    settings["partition.assignment.strategy"] = group["assignor"]
    if id in group["instances"]:
        settings["group.instance.id"] = group["instances"][id]
    consumer = Consumer(settings)
    consumer.subscribe([f"{name}.{topic}" for topic in group["members"][id]])
    return consumer


def await_assignment(admin: AdminClient, name: str, consumers: list[Consumer], partitions: int) -> ConsumerGroupDescription:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while time.monotonic() < deadline:
        for consumer in consumers:
            consumer.poll(0.02)
        answer = admin.describe_consumer_groups([name])[name]
        # A new broker has no coordinator for some seconds.
        if answer.exception():
            continue
        described = answer.result()
        assigned = sum(len(member.assignment.topic_partitions) for member in described.members)
        if (described.state, len(described.members), assigned) == (ConsumerGroupState.STABLE, len(consumers), partitions):
            return described
    raise TimeoutError(f"group {name} did not become stable")


def run(admin: AdminClient, address: str, group: dict[str, Any]) -> dict[str, Any]:
    name = uuid.uuid4().hex[:6]
    topics = {f"{name}.{topic}": count for topic, count in group["topics"].items()}
    for creation in admin.create_topics([NewTopic(topic, count) for topic, count in topics.items()]).values():
        creation.result()
    consumers = [start_member(address, name, group, id) for id in group["members"]]
    try:
        members = await_assignment(admin, name, consumers, sum(topics.values())).members
    finally:
        for consumer in consumers:
            consumer.close()
    expected: dict[str, dict[str, list[int]]] = {}
    for member in members:
        for owned in member.assignment.topic_partitions:
            expected.setdefault(member.member_id, {}).setdefault(owned.topic, []).append(owned.partition)
    return group | {
        "members": {member.member_id: [f"{name}.{topic}" for topic in group["members"][member.client_id]] for member in members},
        "instances": {member.member_id: member.group_instance_id for member in members if member.group_instance_id},
        "topics": topics,
        "expected": expected,
    }


def main() -> None:
    address = sys.argv[1]
    admin = AdminClient({"bootstrap.servers": address})
    for group in map(json.loads, sys.stdin):
        print(json.dumps(run(admin, address, group), separators=(",", ":")))


if __name__ == "__main__":
    main()
