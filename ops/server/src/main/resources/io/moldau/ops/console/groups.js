import { ask, path } from './api.js';
import { badge, facts, fill, h, link, sortable, table } from './dom.js';
import { findingList } from './findings.js';
import { count, instant, plural, seconds, UNKNOWN } from './format.js';
import { draw, History } from './plot.js';
import { topicLink } from './topics.js';

const GROUP_COLUMNS = [
  { title: 'Group', head: true, sort: 'groupId' }, { title: 'Type', sort: 'kind' }, { title: 'State', sort: 'state' },
  { title: 'Members', number: true, sort: 'members' }, { title: 'Partitions', number: true, sort: 'partitions' },
  { title: 'Lag in records', number: true, sort: 'lagRecords' }, { title: 'Lag in time', number: true, sort: 'lagSeconds' }, { title: 'Coordinator', number: true },
];

const POSITION_COLUMNS = [
  { title: 'Topic', head: true }, { title: 'Partition', number: true }, { title: 'Committed', number: true }, { title: 'End', number: true },
  { title: 'Lag in records', number: true }, { title: 'Lag in time', number: true }, { title: 'Stalled for', number: true },
  { title: 'Committed at' }, { title: 'Member' },
];

const QUEUE_FIGURES = { ready: 'Ready', delayed: 'Delayed', inFlight: 'In flight', retrying: 'Retrying', blocked: 'Blocked', dead: 'Dead', expired: 'Expired' };

const QUEUE_COLUMNS = [
  { title: 'Topic', head: true }, { title: 'Partition', number: true }, ...Object.values(QUEUE_FIGURES).map(title => ({ title, number: true })),
  { title: 'Oldest', number: true }, { title: 'Note' },
];

const MEMBER_COLUMNS = [{ title: 'Member', head: true }, { title: 'Client' }, { title: 'Host' }, { title: 'Partitions', number: true }];

const STATES = { Stable: 'good', Empty: 'note', Assigning: 'note', Reconciling: 'note', Dead: 'bad' };

function state(word) {
  return badge(word, STATES[word] ?? 'warn');
}

/** A number that the group has, or a dash: it may read no partitions, or its coordinator has not described it. */
function ofReader(group, value) {
  return group.readsPartitions && group.described ? value : UNKNOWN;
}

function sorted(all, { sort, reverse }) {
  const compare = (one, other) => (typeof one === 'string' ? one.localeCompare(other) : (other ?? -1) - (one ?? -1));
  return all.toSorted((one, other) => compare(one[sort], other[sort]) * (reverse ? -1 : 1));
}

export function groups(root, page) {
  const order = { sort: 'groupId', reverse: false };
  const show = answer => fill(root,
    answer.silentBrokers.length ? h('p', { class: 'trouble' }, `Broker ${answer.silentBrokers.join(', ')} did not respond: groups may be missing.`) : null,
    answer.loadingShards ? h('p', { class: 'trouble' }, `This node's coordinator is loading ${plural(answer.loadingShards, 'shard')}: groups may be missing.`) : null,
    table('Groups of the cluster', sortable(GROUP_COLUMNS, order, () => show(answer)), sorted(answer.groups, order).map(group => [
      link(`#/groups/${encodeURIComponent(group.groupId)}`, group.groupId), group.kind, state(group.state), group.described ? count(group.members) : UNKNOWN,
      ofReader(group, count(group.partitions)), ofReader(group, count(group.lagRecords)), ofReader(group, seconds(group.lagSeconds)),
      count(group.coordinator)]), { id: 'groups', empty: 'There are no groups.' }),
    answer.leftOff ? h('p', { class: 'quiet' }, `${plural(answer.leftOff, 'more group')}.`) : null);
  page.every(5000, async () => show(await ask('/api/v1/groups', page)));
  return 'Groups';
}

/** Of each group that was looked at since the page was loaded; the last few of them. */
const histories = new Map();
const MOST_HISTORIES = 20;

function historiesOf(id) {
  if (!histories.has(id)) {
    histories.set(id, { records: new History(), seconds: new History() });
    if (histories.size > MOST_HISTORIES) {
      histories.delete(histories.keys().next().value);
    }
  }
  return histories.get(id);
}

function queueCells(one) {
  return [...Object.keys(QUEUE_FIGURES).map(name => count(one[name])), one.oldestAgeMs === null ? UNKNOWN : seconds(one.oldestAgeMs / 1000),
    one.error ?? (one.complete ? '' : 'Incomplete')];
}

function queueTable(answer) {
  const rows = answer.partitions.map(one => [topicLink(one.topic), count(one.partition), ...queueCells(one)]);
  const total = rows.length ? [['Total', '', ...queueCells(answer.total)]] : [];
  return table(`Records of ${answer.groupId} by state`, QUEUE_COLUMNS, [...total, ...rows], { id: 'queue', empty: 'The group has not read any partition yet.' });
}

export function group(root, page) {
  const [id] = page.parameters;
  const kept = historiesOf(id);
  const head = h('section', { 'aria-label': 'State' });
  const why = h('section', { 'aria-labelledby': 'why-heading' });
  const records = h('figure', {});
  const ages = h('figure', {});
  const plots = h('section', { class: 'plots', 'aria-label': 'Lag over time' }, records, ages);
  const positions = h('section', { 'aria-labelledby': 'positions-heading' });
  const members = h('section', { 'aria-labelledby': 'members-heading' });
  const queue = h('section', { 'aria-labelledby': 'queue-heading' });
  queue.hidden = true;
  root.append(head, why, queue, plots, positions, members);
  page.every(2000, async () => {
    const answer = await ask(path('groups', id), page);
    fill(head, facts([
      ['State', state(answer.state)], ['Lag in records', ofReader(answer, count(answer.lagRecords)), { id: 'lag-records', 'data-value': answer.lagRecords }],
      ['Lag in time', ofReader(answer, seconds(answer.lagSeconds)), { id: 'lag-seconds', 'data-value': answer.lagSeconds ?? '' }],
      ['Members', answer.described ? count(answer.members.length) : UNKNOWN], ['Coordinator', `node ${answer.coordinator}`],
      ['Type', answer.kind, { id: 'kind' }], ['Assignor', answer.assignor || UNKNOWN]]));
    plots.hidden = positions.hidden = !answer.readsPartitions;
    const columns = POSITION_COLUMNS.map(column => (answer.type === 'share' && column.title === 'Committed' ? { ...column, title: 'Start offset' } : column));
    kept.records.add(answer.atMs, [answer.lagRecords]);
    kept.seconds.add(answer.atMs, [answer.lagSeconds]);
    draw(records, 'Lag in records', ['all partitions'], kept.records, count);
    draw(ages, 'Lag in time: age of the oldest unread record', ['oldest'], kept.seconds, seconds);
    fill(positions, h('h2', { id: 'positions-heading' }, 'Offsets'), table(`Offsets of ${id}`, columns, answer.partitions.map(one => [
      topicLink(one.topic), count(one.partition), count(one.committedOffset), count(one.endOffset), count(one.lagRecords), seconds(one.lagSeconds),
      one.lagRecords ? seconds(one.stillSeconds) : UNKNOWN, instant(one.committedMs), one.member === null ? UNKNOWN : h('code', {}, one.member)]), { id: 'positions', empty: 'The group has no offsets.' }),
    h('p', { class: 'quiet' }, 'Lag leaves out transaction markers and aborted records. "Stalled for" counts from when this node first saw the offset. Only the coordinator’s own console has the commit time.'));
    fill(members, h('h2', { id: 'members-heading' }, 'Members'), table(`Members of ${id}`, MEMBER_COLUMNS, answer.members.map(one =>
      [h('code', {}, one.id), one.clientId, one.host, ofReader(answer, count(one.partitions))]), { id: 'members', empty: answer.described ? 'The group has no members.' : 'The members are unknown.' }));
    if (answer.type === 'share') {
      fill(queue, h('h2', { id: 'queue-heading' }, 'Queue'), queueTable(await ask(path('groups', id, 'queue'), page)));
    }
    queue.hidden = answer.type !== 'share';
  });
  page.every(4000, async () => {
    const answer = await ask(path('groups', id, 'why'), page);
    fill(why, h('h2', { id: 'why-heading' }, 'Health'), findingList(answer.findings));
  });
  return `Group ${id}`;
}
