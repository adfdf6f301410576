// What the scripts of the logins have in common. The third argument is a folder: `logins.json` says where a library's
// listeners are and for how long a connection stays in use, and beside it are the certificates and the token.
'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { bootstrap, prefix, phase: folder, check, until, same, pause, end } = require('./checks.cjs');

const read = name => fs.readFileSync(path.join(folder, name));
const plan = JSON.parse(read('logins.json'));

// TLS with and without a certificate have listeners of their own; everything else is a login by SASL.
const broker = login => plan[login] ?? bootstrap;

const tls = login => ({
  ca: [read('authority.pem')],
  ...(login === 'certificate' ? { cert: read('client.pem'), key: read('client.key') } : {}),
});

const hasSasl = login => !['TLS', 'certificate'].includes(login);

// Sends a record at a time while sessions end, while `found` fills, and misses none in the end.
async function stays(login, send, found) {
  const sent = [];
  let last = Infinity;
  while (Date.now() < last) {
    const value = String(sent.length);
    await send(value);
    sent.push(value);
    await pause(100);
    // The time counts from the first record on that came back: by then everybody has logged in.
    if (found.length > 0 && last === Infinity) last = Date.now() + plan.seconds * 1000;
  }
  await until('all records', () => found.length >= sent.length, 20);
  same(sent, found, `records by ${login}`);
}

// All logins at once, for each of them takes its time.
async function checkAll(logsIn) {
  await Promise.all(plan.logins.map(login => check(login, () => logsIn(login, `${prefix}-${login}`))));
  end();
}

module.exports = { user: plan.user, password: plan.password, token: () => read('token').toString(), broker, tls, hasSasl, stays, checkAll };
