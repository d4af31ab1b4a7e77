#!/usr/bin/env node
// Adds to each group on standard input what KafkaJS assigns.
const readline = require('node:readline')
const { AssignerProtocol, PartitionAssigners } = require('kafkajs')

/**
 * @param {{members: Object<string, string[]>, topics: Object<string, number>}} group
 * @returns {Promise<Object<string, Object<string, number[]>>>}
 */
async function assign(group) {
  const findTopicPartitionMetadata = topic => Array.from({ length: group.topics[topic] }, (_, partitionId) => ({ partitionId }))
  const assigner = PartitionAssigners.roundRobin({ cluster: { findTopicPartitionMetadata } })
  const members = Object.keys(group.members).map(memberId => ({ memberId }))
  // The leader passes its own subscription, in the order in which it subscribed.
  const [topics] = Object.values(group.members)
  const decoded = ({ memberId, memberAssignment }) => [memberId, AssignerProtocol.MemberAssignment.decode(memberAssignment).assignment]
  return Object.fromEntries((await assigner.assign({ members, topics })).map(decoded))
}

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const group = JSON.parse(line)
    console.log(JSON.stringify({ ...group, expected: await assign(group) }))
  }
}

main()
