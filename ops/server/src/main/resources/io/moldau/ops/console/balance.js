import { ask } from './api.js';
import { badge, facts, fill, h, link, table } from './dom.js';
import { bytes, count, ids, millis, UNKNOWN } from './format.js';

/**
 * @typedef {{ id: number, state: string, slow: boolean, leaders: number, replicas: number, bytes: number,
 *   writeBytesPerSecond: number, diskLatencyMs: number | null }} Load
 * @typedef {{ topic: string, partition: number, from: number[], to: number[], goal: string, reason: string,
 *   bytes: number, copiedBytes: number }} Move
 * @typedef {{ broker: number, reason: string, replicas: number, partitions: string[] }} Blocker
 * @typedef {{ mode: string, state: string, pausedReason: string, throttleBytesPerSecond: number, brokers: Load[],
 *   runningCount: number, runningBytesLeft: number, running: Move[], plannedCount: number, plannedBytes: number,
 *   planned: Move[], blockers: Blocker[] }} Balance
 */

const LOAD_COLUMNS = [
  { title: 'Broker', head: true }, { title: 'State' }, { title: 'Leader of', number: true }, { title: 'Replicas', number: true },
  { title: 'Size', number: true }, { title: 'Writes', number: true }, { title: 'Disk latency', number: true },
];

const MOVE_COLUMNS = [
  { title: 'Partition', head: true }, { title: 'From' }, { title: 'To' }, { title: 'Copied', number: true }, { title: 'Reason' },
];

const BLOCKER_COLUMNS = [{ title: 'Broker', head: true }, { title: 'Replicas', number: true }, { title: 'Such as' }, { title: 'Reason' }];

/**
 * @param {string} title
 * @param {HTMLElement} content
 */
function section(title, content) {
  return h('section', {}, h('h2', {}, title), content);
}

/** @param {Load} load */
function loadRow(load) {
  return [
    link(`#/brokers/${load.id}`, `Broker ${load.id}`),
    h('span', {}, badge(load.state, load.state === 'active' ? 'good' : 'warn'), ' ', load.slow ? badge('slow', 'bad') : ''),
    count(load.leaders), count(load.replicas), bytes(load.bytes), `${bytes(load.writeBytesPerSecond)}/s`,
    load.diskLatencyMs === null ? UNKNOWN : millis(load.diskLatencyMs),
  ];
}

/**
 * @param {string} title
 * @param {Move[]} listed
 * @param {number} total
 */
function moves(title, listed, total) {
  const rows = listed.map(move => [
    `${move.topic}-${move.partition}`, ids(move.from), ids(move.to),
    move.bytes === 0 ? UNKNOWN : `${bytes(move.copiedBytes)} of ${bytes(move.bytes)}`, move.reason,
  ]);
  return section(total > listed.length ? `${title} (${count(listed.length)} of ${count(total)})` : title,
    table(title, MOVE_COLUMNS, rows, { empty: 'None.' }));
}

/** @param {Blocker[]} blockers */
function blocked(blockers) {
  const rows = blockers.map(it => [`Broker ${it.broker}`, count(it.replicas), it.partitions.join(', '), it.reason]);
  return blockers.length === 0 ? [] : [section('Blocked drains', table('Blocked drains', BLOCKER_COLUMNS, rows))];
}

/**
 * @param {HTMLElement} root
 * @param {{ every: (ms: number, work: () => Promise<void>) => void, signal?: AbortSignal, alsoNo?: boolean }} page
 */
export function balance(root, page) {
  page.every(5000, async () => {
    /** @type {Balance} */
    const status = await ask('/api/v1/balance', page);
    fill(root,
      facts([
        ['Mode', status.mode], ['State', status.state], ['Left to copy', bytes(status.runningBytesLeft + status.plannedBytes)],
        ['Throttle', `${bytes(status.throttleBytesPerSecond)}/s`],
      ]),
      ...(status.pausedReason === '' ? [] : [h('p', {}, `No moves for balance start: ${status.pausedReason}`)]),
      section('Load', table('Load of the brokers', LOAD_COLUMNS, status.brokers.map(loadRow))),
      ...blocked(status.blockers),
      moves('Running moves', status.running, status.runningCount),
      moves('Planned moves', status.planned, status.plannedCount));
  });
  return 'Balance';
}
