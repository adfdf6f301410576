// The operations of parity/libraries.txt by kafkajs.
'use strict';

const { Kafka, CompressionTypes, ConfigResourceTypes, logLevel } = require('kafkajs');
const { brokers, saslBrokers, login, serve, take, acl } = require('./parity.cjs');

const base = { clientId: 'parity', brokers, logLevel: logLevel.NOTHING, connectionTimeout: 30000, authenticationTimeout: 30000 };
const kafka = new Kafka({ ...base, retry: { initialRetryTime: 50, retries: 10 } });
// It would ask again and again for a topic that is not there.
const admin = kafka.admin({ retry: { initialRetryTime: 10, retries: 1 } });
const type = ConfigResourceTypes.TOPIC;
const producers = {};
const transactions = {};
let consumer, records;

async function deliver(client, topic, record, compression) {
  const producer = client.producer();
  await producer.connect();
  return producer.send({ topic, compression, messages: [{ partition: 0, ...record }] }).finally(() => producer.disconnect());
}

const operations = {
  cluster: async () => (await admin.describeCluster()).brokers.map(broker => broker.nodeId).sort(),
  async createTopic(topic, partitions, replicas, name, value) {
    const topics = [{ topic, numPartitions: +partitions, replicationFactor: +replicas, configEntries: [{ name, value }] }];
    // The library turns this one error into `false`.
    if (!(await admin.createTopics({ topics, waitForLeaders: false, timeout: 30000 }))) {
      throw Object.assign(new Error(topic), { type: 'TOPIC_ALREADY_EXISTS' });
    }
  },
  listTopics: async prefix => (await admin.listTopics()).filter(name => name.startsWith(prefix)).sort(),
  async describeTopic(topic) {
    const { topics } = await admin.fetchTopicMetadata();
    return topics.find(it => it.name === topic).partitions.map(p => [p.partitionId, p.replicas.length, p.isr.length]).sort();
  },
  addPartitions: (topic, count) => admin.createPartitions({ topicPartitions: [{ topic, count: +count }], timeout: 30000 }),
  deleteTopic: topic => admin.deleteTopics({ topics: [topic], timeout: 30000 }),
  async describeConfig(name, key) {
    const { resources } = await admin.describeConfigs({ resources: [{ type, name, configNames: [key] }], includeSynonyms: true });
    return resources[0].configEntries;
  },
  setConfig: (topic, name, value) => admin.alterConfigs({ resources: [{ type, name: topic, configEntries: [{ name, value }] }] }),
  createAcl: topic => admin.createAcls({ acl: [acl(topic)] }),
  listAcls: topic => admin.describeAcls(acl(topic)),
  deleteAcls: topic => admin.deleteAcls({ filters: [acl(topic)] }),
  produce(topic, codec, key, size, time) {
    const record = { key: key === '-' ? null : key, value: 'x'.repeat(size), timestamp: +time, headers: { codec } };
    return deliver(kafka, topic, record, CompressionTypes[codec.toUpperCase()]);
  },
  produceAsUser: topic => deliver(new Kafka({ ...base, brokers: saslBrokers, sasl: { mechanism: 'plain', ...login } }), topic, { key: 'k', value: 'v' }),
  offset: (topic, time) => admin.fetchTopicOffsetsByTimestamp(topic, +time),
  deleteRecords: (topic, offset) => admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset }] }),
  async join(groupId, topic) {
    records = [];
    consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 50 });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async ({ message }) => records.push(message) });
  },
  poll: async count => (await take(records, count)).map(r => [r.offset, r.key, r.value, r.timestamp, r.headers]),
  commit: (topic, offset) => consumer.commitOffsets([{ topic, partition: 0, offset, metadata: 'note' }]),
  leave: () => consumer.disconnect(),
  describeGroup: group => admin.describeGroups([group]),
  listGroups: async prefix => (await admin.listGroups()).groups.filter(group => group.groupId.startsWith(prefix)),
  committed: (groupId, topic) => admin.fetchOffsets({ groupId, topics: [topic] }),
  deleteGroup: group => admin.deleteGroups([group]),
  async begin(who, transactionalId) {
    if (!producers[who]) {
      producers[who] = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
      await producers[who].connect();
    }
    transactions[who] = await producers[who].transaction();
  },
  send: (who, topic, value) => transactions[who].send({ topic, messages: [{ partition: 0, value }] }),
  sendOffset: (who, topic, offset, consumerGroupId) =>
    transactions[who].sendOffsets({ consumerGroupId, topics: [{ topic, partitions: [{ partition: 0, offset }] }] }),
  end: (who, how) => transactions[who][how](),
};

admin.connect().then(() => serve(operations, error => error.type ?? (error.name === 'KafkaJSOffsetOutOfRange' && error.name)));
