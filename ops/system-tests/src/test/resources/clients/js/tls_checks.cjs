// Node's clients over TLS with certificates of their own; the third argument is the folder that has those.
'use strict';

const fs = require('node:fs');
const path = require('node:path');
const kafkajs = require('kafkajs');
const platformatic = require('@platformatic/kafka');
const { bootstrap, prefix, phase: folder, check, until, same, sampleRecords, hex, end } = require('./checks.cjs');

const read = name => fs.readFileSync(path.join(folder, name));
const stranger = { ca: [read('authority.pem')] };
const tls = { ...stranger, cert: read('client.pem'), key: read('client.key') };
const records = sampleRecords(11, 300);
const values = records.map(record => hex(record.value));

const withKafkajs = ssl =>
  new kafkajs.Kafka({ clientId: prefix, brokers: [bootstrap], ssl, logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 0 } });

async function refused(connect) {
  try {
    await connect();
  } catch {
    return;
  }
  throw new Error('it was let in');
}

(async () => {
  await check('kafkajs produces and consumes', async () => {
    const topic = `${prefix}-kafkajs`;
    const kafka = withKafkajs(tls);
    const admin = kafka.admin();
    await admin.connect();
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: true });
    await admin.disconnect();
    const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
    await producer.connect();
    await producer.send({ topic, messages: records.map(({ key, value }) => ({ key, value })) });
    await producer.disconnect();
    const found = [];
    const consumer = new kafkajs.Kafka({ clientId: prefix, brokers: [bootstrap], ssl: tls, logLevel: kafkajs.logLevel.NOTHING })
      .consumer({ groupId: topic, maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => found.push(hex(message.value)) });
    await until('all records', () => found.length >= values.length);
    await consumer.disconnect();
    same(values, found);
  });

  await check('kafkajs is refused without a certificate', () => refused(() => withKafkajs(stranger).admin().connect()));

  await check('platformatic produces and consumes', async () => {
    const topic = `${prefix}-platformatic`;
    const base = { clientId: prefix, bootstrapBrokers: [bootstrap], tls };
    const admin = new platformatic.Admin(base);
    await admin.createTopics({ topics: [topic], partitions: 1, replicas: 1 });
    await admin.close();
    const producer = new platformatic.Producer(base);
    await producer.send({ messages: records.map(({ key, value }) => ({ topic, key, value })) });
    await producer.close(true);
    const found = [];
    const consumer = new platformatic.Consumer({ ...base, groupId: topic, maxWaitTime: 100 });
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: false });
    stream.on('data', message => found.push(hex(message.value)));
    await until('all records', () => found.length >= values.length);
    await consumer.close(true);
    same(values, found);
  });

  await check('platformatic is refused without a certificate', () =>
    refused(() => new platformatic.Admin({ clientId: prefix, bootstrapBrokers: [bootstrap], tls: stranger, retries: 0 }).metadata({ topics: [] })));

  end();
})();
