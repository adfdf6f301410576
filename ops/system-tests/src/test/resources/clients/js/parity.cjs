// Serves the parity gate: names the operations of a driver, then answers each line of input with one line.
'use strict';

const readline = require('node:readline');
const { until } = require('./checks.cjs');

const [, , bootstrap, saslBootstrap, username, password] = process.argv;

function plain(_, value) {
  if (typeof value === 'bigint') return `${value}`;
  if (value instanceof Map) return [...value];
  return value?.type === 'Buffer' ? Buffer.from(value.data).toString('latin1') : value;
}

// The libraries wrap what a broker said in errors of their own, several deep.
function causes(error) {
  const inner = [error.cause, error.error, error.errors, error.groups, error.partitions].flat().filter(Boolean);
  return [error, ...inner.flatMap(causes)];
}

// An error in which `codeOf` finds no code of the protocol ends the script.
async function serve(operations, codeOf) {
  console.log(Object.keys(operations).join(' '));
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [name, ...words] = line.split(' ');
    try {
      console.log('ok', JSON.stringify((await operations[name](...words)) ?? null, plain));
    } catch (error) {
      const code = causes(error).map(codeOf).find(Boolean);
      if (!code) throw error;
      console.log('refused', code);
    }
  }
  process.exit(0);
}

async function take(records, count) {
  await until(`${count} records`, () => records.length >= count, 60);
  return records.slice(0, count);
}

// Lets the user read the topic.
const acl = resourceName => ({
  resourceType: 2, resourceName, resourcePatternType: 3, principal: `User:${username}`, host: '*', operation: 3, permissionType: 3,
});

module.exports = { brokers: bootstrap.split(','), saslBrokers: saslBootstrap.split(','), login: { username, password }, serve, take, acl };
