// The operations of parity/libraries.txt by @platformatic/kafka.
'use strict';

const { Admin, Consumer, Producer, ConfigResourceTypes, FetchIsolationLevels, stringSerializers } = require('@platformatic/kafka');
const { brokers, saslBrokers, login, serve, take, acl } = require('./parity.cjs');

const base = { clientId: 'parity', bootstrapBrokers: brokers, timeout: 30000, connectTimeout: 30000, retries: 300, retryDelay: 50 };
const writing = { ...base, serializers: stringSerializers };
// It would ask again and again for a topic that is not there.
const admin = new Admin({ ...base, retries: 1 });
const resourceType = ConfigResourceTypes.TOPIC;
const producers = {};
const transactions = {};
let consumer, records;

function deliver(options, record) {
  const producer = new Producer({ ...writing, retries: 1, ...options });
  // The library takes acks from each call, not from the producer.
  return producer.send({ acks: -1, messages: [{ partition: 0, ...record }] }).finally(() => producer.close(true));
}

async function join(groupId, topic, groupProtocol = 'classic') {
  records = [];
  consumer = new Consumer({ ...base, groupId, groupProtocol, maxWaitTime: 50, isolationLevel: FetchIsolationLevels.READ_COMMITTED });
  const stream = await consumer.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest', autocommit: false });
  stream.on('data', record => records.push(record));
}

const operations = {
  cluster: async () => [...(await admin.metadata({ topics: [] })).brokers.keys()].sort(),
  async createTopic(topic, partitions, replicas, name, value) {
    const [made] = await admin.createTopics({ topics: [topic], partitions: +partitions, replicas: +replicas, configs: [{ name, value }] });
    return { ...made, configuration: made.configuration[name] };
  },
  listTopics: async prefix => (await admin.listTopics()).filter(name => name.startsWith(prefix)).sort(),
  async describeTopic(topic) {
    const { topics } = await admin.metadata({ topics: [topic], forceUpdate: true });
    return topics.get(topic).partitions.map(p => [p.leaderEpoch, p.replicas.length, p.isr.length]);
  },
  addPartitions: (name, count) => admin.createPartitions({ topics: [{ name, count: +count, assignments: null }] }),
  deleteTopic: topic => admin.deleteTopics({ topics: [topic] }),
  describeConfig: (resourceName, key) =>
    admin.describeConfigs({ resources: [{ resourceType, resourceName, configurationKeys: [key] }], includeSynonyms: true }),
  setConfig: (resourceName, name, value) =>
    admin.incrementalAlterConfigs({ resources: [{ resourceType, resourceName, configs: [{ name, value, configOperation: 0 }] }] }),
  createAcl: topic => admin.createAcls({ creations: [acl(topic)] }),
  listAcls: topic => admin.describeAcls({ filter: acl(topic) }),
  deleteAcls: topic => admin.deleteAcls({ filters: [acl(topic)] }),
  produce: (topic, codec, key, size, time) =>
    deliver({ compression: codec }, { topic, key: key === '-' ? undefined : key, value: 'x'.repeat(size), timestamp: BigInt(time), headers: { codec } }),
  produceAsUser: topic => deliver({ bootstrapBrokers: saslBrokers, sasl: { mechanism: 'PLAIN', ...login } }, { topic, key: 'k', value: 'v' }),
  offset: (name, time) => admin.listOffsets({ topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: BigInt(time) }] }] }),
  deleteRecords: (name, offset) => admin.deleteRecords({ topics: [{ name, partitions: [{ partition: 0, offset: BigInt(offset) }] }] }),
  join,
  joinByHeartbeat: (group, topic) => join(group, topic, 'consumer'),
  poll: async count => (await take(records, count)).map(r => [r.offset, r.key, r.value, r.timestamp, r.headers]),
  commit: (topic, offset) => consumer.commit({ offsets: [{ topic, partition: 0, offset: BigInt(offset), leaderEpoch: 0 }] }),
  leave: () => consumer.close(true),
  describeGroup: group => admin.describeGroups({ groups: [group], includeAuthorizedOperations: true }),
  listGroups: async prefix => [...(await admin.listGroups({ types: ['classic', 'consumer'] })).values()].filter(it => it.id.startsWith(prefix)),
  committed: (groupId, name) => admin.listConsumerGroupOffsets({ groups: [{ groupId, topics: [{ name, partitionIndexes: [0] }] }] }),
  setOffset: (groupId, name, offset) =>
    admin.alterConsumerGroupOffsets({ groupId, topics: [{ name, partitionOffsets: [{ partition: 0, offset: BigInt(offset) }] }] }),
  deleteOffsets: (groupId, name) => admin.deleteConsumerGroupOffsets({ groupId, topics: [{ name, partitionIndexes: [0] }] }),
  deleteGroup: group => admin.deleteGroups({ groups: [group] }),
  async begin(who, transactionalId) {
    // By default it claims to be producer 0, and is fenced itself where the transactional id has been used before.
    producers[who] ??= new Producer({ ...writing, transactionalId, idempotent: true, producerId: -1n, producerEpoch: -1 });
    transactions[who] = await producers[who].beginTransaction();
  },
  send: (who, topic, value) => transactions[who].send({ messages: [{ topic, partition: 0, value }] }),
  async sendOffset(who, _topic, offset) {
    await transactions[who].addConsumer(consumer);
    await transactions[who].addOffset(records.find(record => record.offset + 1n === BigInt(offset)));
  },
  end: (who, how) => transactions[who][how](),
};

serve(operations, error => error.apiId);
