#!/usr/bin/env python3
"""Prints random groups as JSON lines, for the other programs here to assign.

Usage: draw_groups.py SEED COUNT CLIENT...

Each client gets COUNT groups for each of its assignors.
"""
import json
import random
import sys
from typing import Any

# "orders-1" sorts among the partitions of "orders" if partitions are compared as text.
TOPICS = ["audit", "orders", "orders-1", "orders.eu", "Refunds"]
PARTITION_COUNTS = [1, 1, 2, 3, 5, 7, 11, 12, 14, 23]
WITHOUT_STATIC_MEMBERS = {"kafka-go", "kafkajs"}


def assignors(client: str) -> list[str]:
    return ["roundrobin"] if client == "kafkajs" else ["range", "roundrobin"]


def draw(dice: random.Random, client: str, assignor: str) -> dict[str, Any]:
    names = dice.sample(TOPICS, dice.randint(1, 3))
    ids = [f"m-{number:04x}" for number in dice.sample(range(0x10000), dice.randint(1, 6))]
    # KafkaJS gives every member the topics of the leader, so it requires equal subscriptions.
    has_pools = client != "kafkajs" and dice.random() < 0.35
    members = {id: dice.sample(names, dice.randint(1, len(names))) if has_pools else names for id in ids}
    is_static = client not in WITHOUT_STATIC_MEMBERS and dice.random() < 0.3
    numbers = dice.sample(range(20), len(ids))
    return {
        "client": client,
        "assignor": assignor,
        "members": members,
        "instances": {id: f"pod-{number}" for id, number in zip(ids, numbers) if is_static},
        "topics": {name: dice.choice(PARTITION_COUNTS) for name in names if any(name in own for own in members.values())},
    }


def main() -> None:
    seed, count, *clients = sys.argv[1:]
    for client in clients:
        dice = random.Random(f"{seed} {client}")
        for assignor in assignors(client):
            for _ in range(int(count)):
                print(json.dumps(draw(dice, client, assignor)))


if __name__ == "__main__":
    main()
