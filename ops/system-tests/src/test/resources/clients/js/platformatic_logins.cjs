// @platformatic/kafka logs in by everything it has, and stays for several sessions.
'use strict';

const { Consumer, Producer } = require('@platformatic/kafka');
const { user, password, token, broker, tls, hasSasl, stays, checkAll } = require('./logins.cjs');

function sasl(login) {
  if (!hasSasl(login)) return undefined;
  return login === 'OAUTHBEARER' ? { mechanism: login, token } : { mechanism: login, username: user, password };
}

checkAll(async (login, topic) => {
  const base = { clientId: topic, bootstrapBrokers: [broker(login)], tls: tls(login), sasl: sasl(login) };
  const producer = new Producer(base);
  const consumer = new Consumer({ ...base, groupId: topic, maxWaitTime: 100 });
  const found = [];
  const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: false });
  stream.on('data', message => found.push(message.value.toString()));
  await stays(login, value => producer.send({ messages: [{ topic, value: Buffer.from(value) }] }), found);
  await consumer.close(true);
  await producer.close();
});
