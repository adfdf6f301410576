import { ask, path, query } from './api.js';
import { announce, badge, facts, fill, h, link, sortable, table } from './dom.js';
import { findingList } from './findings.js';
import { count, ids, instant, plural, sized, UNKNOWN } from './format.js';

const TOPIC_COLUMNS = [
  { title: 'Topic', head: true, sort: 'name' }, { title: 'Partitions', number: true, sort: 'partitions' }, { title: 'Replicas', number: true },
  { title: 'Offline', number: true }, { title: 'Under-replicated', number: true }, { title: 'Size', number: true, sort: 'size' },
  { title: 'Records', number: true, sort: 'records' }, { title: 'Groups', number: true, sort: 'readers' }, { title: 'State' },
];

const TRASH_COLUMNS = [{ title: 'Topic', head: true }, { title: 'Id' }, { title: 'Partitions', number: true }, { title: 'Deleted' }];

const READER_COLUMNS = [
  { title: 'Group', head: true }, { title: 'Type' }, { title: 'State' }, { title: 'Members', number: true }, { title: 'Lag in this topic', number: true },
];

/** A topic's summary links so many groups. */
const MOST_NAMED = 6;

const PARTITION_COLUMNS = [
  { title: 'Partition', head: true, number: true }, { title: 'State' }, { title: 'Leader', number: true }, { title: 'In sync' },
  { title: 'Replicas' }, { title: 'Epoch', number: true }, { title: 'Start offset', number: true }, { title: 'End offset', number: true },
  { title: 'Size', number: true }, { title: 'Local segments', number: true }, { title: 'Actions' },
];

const TIER_COLUMNS = [
  { title: 'Partition', head: true, number: true }, { title: 'Start offset', number: true }, { title: 'End offset', number: true },
  { title: 'Size', number: true }, { title: 'Not uploaded', number: true },
];

/** What the partitions have in tiered storage; null if none has anything. */
function tierTable(name, partitions) {
  const rows = partitions.filter(partition => partition.tier).map(({ partition, tier, endOffset }) => [
    count(partition), count(tier.startOffset), count(tier.endOffset), sized(tier.sizeInBytes),
    endOffset === null ? UNKNOWN : count(Math.max(0, Number(endOffset) - Number(tier.endOffset)))]);
  return rows.length === 0 ? null : h('div', {}, h('h2', {}, 'Tiered storage'), table(`Tiered storage of ${name}`, TIER_COLUMNS, rows, { id: 'tier' }));
}

function place(...parts) {
  return '#/' + parts.map(encodeURIComponent).join('/');
}

export function topicLink(name) {
  return link(place('topics', name), name);
}

/** The pages of one topic. */
export function topicTabs(name, open) {
  const tabs = [['messages', 'Records', place('topics', name)], ['partitions', 'Partitions and groups', place('topics', name, 'partitions')],
    ['settings', 'Settings', place('topics', name, 'settings')]];
  return h('nav', { class: 'tabs', 'aria-label': `Topic ${name}` }, h('ul', {}, tabs.map(([id, title, href]) =>
    h('li', {}, link(href, title, { 'aria-current': id === open ? 'page' : null })))));
}

function topicState(topic) {
  return topic.offlinePartitions ? badge('offline', 'bad') : topic.underReplicatedPartitions ? badge('under-replicated', 'warn')
    : badge('healthy', 'good');
}

/** Marked as a lower bound while partitions are missing from the sum. */
function total(topic, value, shown) {
  return value !== null && topic.unmeasuredPartitions
    ? h('span', { title: `Without ${plural(topic.unmeasuredPartitions, 'partition')} whose leader did not respond` }, '≥\u00a0', shown) : shown;
}

export function topicFacts(topic) {
  const readers = topic.readers.slice(0, MOST_NAMED).flatMap((reader, i) => [i ? ', ' : '', link(place('groups', reader.groupId), reader.groupId)]);
  const more = topic.readers.length - MOST_NAMED;
  return facts([
    ['Size', total(topic, topic.sizeInBytes, sized(topic.sizeInBytes))], ['Records', total(topic, topic.records, count(topic.records))],
    ['Partitions', count(topic.partitionCount)], ['Replicas', count(topic.replicationFactor)],
    ['Read by', readers.length ? [...readers, more > 0 ? ` and ${count(more)} more` : ''] : 'no group', { id: 'read-by' }]]);
}

function trash(deleted) {
  return h('section', { 'aria-labelledby': 'trash-heading' }, h('h2', { id: 'trash-heading' }, 'Trash'),
    table('Deleted topics', TRASH_COLUMNS, deleted.map(topic => [topic.name, topic.id, count(topic.partitions), instant(topic.deletedMs)]), { id: 'trash' }),
    h('p', { class: 'quiet' }, 'To bring one back, run ', h('code', {}, 'moldau topics undelete NAME'), '.'));
}

export function topics(root, page) {
  const order = { sort: 'name', reverse: false };
  let requests = 0;
  const filter = h('input', { type: 'search', id: 'topic-filter', autocomplete: 'off' });
  const internal = h('input', { type: 'checkbox', id: 'internal' });
  const shown = h('div', {});
  root.append(h('div', { class: 'controls' }, h('label', { for: 'topic-filter' }, 'Name contains'), filter,
    h('span', { class: 'check' }, internal, h('label', { for: 'internal' }, 'Show internal topics'))), shown);
  const look = async () => {
    const request = ++requests;
    const answer = await ask('/api/v1/topics' + query({ name: filter.value.trim(), sort: order.sort === 'name' ? '' : order.sort, reverse: order.reverse || '' }), page);
    if (request !== requests) {
      // The filter or the order has changed meanwhile.
      return;
    }
    const wanted = answer.topics.filter(topic => internal.checked || !topic.internal);
    fill(shown,
      table('Topics', sortable(TOPIC_COLUMNS, order, () => look().catch(e => page.fail(e))), wanted.map(topic => [
        topicLink(topic.name), count(topic.partitions), count(topic.replicationFactor), count(topic.offlinePartitions),
        count(topic.underReplicatedPartitions), total(topic, topic.sizeInBytes, sized(topic.sizeInBytes)), total(topic, topic.records, count(topic.records)),
        count(topic.readers), topicState(topic)]), { id: 'topics', empty: 'No topics were found.' }),
      h('p', { class: 'quiet' }, 'Size is that of one replica. Records is end offsets minus start offsets: an upper bound for compacted and transactional topics.'),
      answer.leftOff ? h('p', { class: 'quiet' }, `${plural(answer.leftOff, 'more topic')} of ${count(answer.total)}: narrow the filter.`) : null,
      answer.trash.length ? trash(answer.trash) : null);
  };
  const changed = async () => {
    await look();
    announce(`${plural(shown.querySelectorAll('#topics tbody th').length, 'topic')} shown`);
  };
  filter.addEventListener('input', () => changed().catch(e => page.fail(e)));
  internal.addEventListener('change', () => changed().catch(e => page.fail(e)));
  page.every(5000, look);
  return 'Topics';
}

function partitionState(partition) {
  return partition.offline ? badge('offline', 'bad') : partition.underMinIsr ? badge('under min ISR', 'bad')
    : partition.underReplicated ? badge('under-replicated', 'warn') : badge('healthy', 'good');
}

export function topic(root, page) {
  const [name] = page.parameters;
  const shown = h('section', { 'aria-label': 'Partitions' });
  const why = h('section', { 'aria-labelledby': 'why-heading', id: 'why', hidden: true });
  const readers = h('section', { 'aria-labelledby': 'readers-heading' });
  root.append(topicTabs(name, 'partitions'), why, shown, readers);
  let from = 0;

  const explain = async partition => {
    try {
      const answer = await ask(path('topics', name, 'partitions', partition, 'why'), page);
      why.hidden = false;
      fill(why, h('h2', { id: 'why-heading', tabindex: '-1' }, `Health of partition ${partition}`), findingList(answer.findings));
      why.querySelector('h2').focus();
    } catch (e) {
      page.fail(e);
    }
  };

  const look = async () => {
    const topic = await ask(path('topics', name) + query({ from }), page);
    const step = (to, title) => h('button', { type: 'button', onclick: () => {
      from = to;
      look().catch(e => page.fail(e));
    } }, title);
    fill(shown,
      facts([
        ['Partitions', count(topic.partitionCount)], ['Replicas', count(topic.replicationFactor)],
        ['min.insync.replicas', count(topic.minInsyncReplicas)], ['Id', h('code', {}, topic.id)],
        ['Kind', topic.internal ? 'internal' : 'regular']]),
      table(`Partitions of ${name}`, PARTITION_COLUMNS, topic.partitions.map(partition => [
        count(partition.partition), partitionState(partition), partition.leader === null ? 'none' : partition.leader,
        ids(partition.isr), ids(partition.replicas), count(partition.leaderEpoch), count(partition.startOffset), count(partition.endOffset),
        sized(partition.sizeInBytes), partition.local ? count(partition.local.segments) : UNKNOWN,
        h('span', { class: 'actions' },
          h('button', { type: 'button', 'aria-label': `Explain partition ${partition.partition}`,
            onclick: () => explain(partition.partition) }, 'Explain'), ' ',
          link(place('topics', name, 'messages') + query({ partition: partition.partition, start: 'newest' }), 'Records',
            { 'aria-label': `Records of partition ${partition.partition}` })),
      ]), { id: 'partitions' }),
      h('p', { class: 'quiet' }, 'Offsets and size are the leader’s; the end offset is the high watermark. Segments are those of this node’s replica, if it has one.'),
      tierTable(name, topic.partitions),
      from > 0 || topic.leftOff ? h('p', { class: 'controls' }, from > 0 ? step(0, 'First partitions') : null,
        topic.leftOff ? step(topic.partitions.at(-1).partition + 1, `Next of ${plural(topic.leftOff, 'more partition')}`) : null) : null);
    fill(readers, h('h2', { id: 'readers-heading' }, 'Groups'), table(`Groups that read ${name}`, READER_COLUMNS, topic.readers.map(reader => [
      link(place('groups', reader.groupId), reader.groupId), reader.kind, reader.state, count(reader.members), count(reader.lagRecords)]),
    { id: 'readers', empty: 'No group has offsets or assignments in this topic.' }));
  };
  page.every(5000, look);
  return `Topic ${name}: partitions`;
}
