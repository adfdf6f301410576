// kafkajs logs in by everything it has, and stays for several sessions.
'use strict';

const { Kafka, Partitioners, logLevel } = require('kafkajs');
const { user, password, token, broker, tls, hasSasl, stays, checkAll } = require('./logins.cjs');

function sasl(login) {
  if (!hasSasl(login)) return undefined;
  const mechanism = login.toLowerCase();
  return mechanism === 'oauthbearer'
    ? { mechanism, oauthBearerProvider: async () => ({ value: token() }) }
    : { mechanism, username: user, password };
}

checkAll(async (login, topic) => {
  const kafka = new Kafka({
    clientId: topic,
    brokers: [broker(login)],
    ssl: tls(login),
    sasl: sasl(login),
    // By default it logs in again ten seconds before a session ends: here with every request, which no broker takes.
    reauthenticationThreshold: 1000,
    logLevel: logLevel.NOTHING,
  });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  const found = [];
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => found.push(message.value.toString()) });
  await stays(login, value => producer.send({ topic, messages: [{ value }] }), found);
  await consumer.disconnect();
  await producer.disconnect();
});
