import { ask, path, query } from './api.js';
import { announce, badge, fill, h, link, table } from './dom.js';
import { count, instant, plural, UNKNOWN } from './format.js';
import { indentJson } from './json.js';
import { topicFacts, topicTabs } from './topics.js';

const COLUMNS = [
  { title: 'Partition', number: true }, { title: 'Offset', head: true, number: true }, { title: 'Key' }, { title: 'Value' }, { title: 'Time' }, { title: 'More' },
];

const KINDS = { commit: 'good', abort: 'warn', control: 'note', unreadable: 'bad' };

const STOPPED = {
  limit: 'More may follow.',
  end: 'The end of the partition was reached.',
  bound: 'The search reached its limit; "Continue" scans further.',
};

/** Longer JSON is folded. */
const MOST_LINES = 12;

function content(bytes, indent) {
  if (bytes.text === null) {
    return h('code', { class: 'hex' }, bytes.hex);
  }
  const indented = indent && !bytes.truncated ? indentJson(bytes.text) : null;
  const lines = indented === null ? 1 : indented.split('\n').length;
  const code = h('code', { class: 'text' }, indented ?? bytes.text);
  return lines <= MOST_LINES ? code
    : h('details', { class: 'json' }, h('summary', {}, h('code', {}, `${bytes.text.slice(0, 48)}…`), h('span', { class: 'quiet' }, ` ${count(lines)} lines`)), code);
}

function shown(bytes, indent = false) {
  if (bytes === null) {
    return h('span', { class: 'quiet' }, 'null');
  }
  return h('div', {}, bytes.text === null ? badge('hex', 'note') : null,
    bytes.text === '' ? h('span', { class: 'quiet' }, 'empty') : content(bytes, indent),
    bytes.truncated ? h('span', { class: 'quiet' }, ` … of ${plural(bytes.size, 'byte')}`) : null);
}

function row({ partition, record }, indent) {
  const data = record.kind === 'data';
  return [
    count(partition), count(record.offset),
    data ? shown(record.key) : badge(record.kind, KINDS[record.kind]),
    data ? shown(record.value, indent) : record.kind === 'unreadable' ? shown(record.value) : h('span', { class: 'quiet' }, `marker of producer ${record.producerId ?? UNKNOWN}`),
    instant(record.timestampMs),
    h('details', { class: 'more' }, h('summary', { 'aria-label': `Details of offset ${record.offset} in partition ${partition}` },
      record.headers.length ? plural(record.headers.length, 'header') : 'details'),
    h('dl', { class: 'small' }, [
      ...record.headers.map(header => [`Header ${header.name}`, shown(header.value)]),
      ['Timestamp type', record.timestampType], ['Batch offset', count(record.batchOffset)], ['Compression', record.compression],
      ['Leader epoch', count(record.leaderEpoch)], ['Producer id', record.producerId ?? UNKNOWN], ['Transactional', record.transactional ? 'yes' : 'no'],
    ].map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))))),
  ];
}

function timestamp(text) {
  return /^\d+$/.test(text) ? Number(text) : Date.parse(text);
}

function field(id, title, input, hint = null) {
  input.id = id;
  if (hint) {
    input.setAttribute('aria-describedby', `${id}-hint`);
  }
  return h('div', { class: 'field' }, h('label', { for: id }, title), input, hint ? h('span', { class: 'hint', id: `${id}-hint` }, hint) : null);
}

function options(values, chosen) {
  return values.map(([value, title]) => h('option', { value, selected: value === chosen }, title));
}

/** A search is what the address says: { partition, start, at, text, key, form, limit }. */
function address(name, search) {
  return `#/topics/${encodeURIComponent(name)}/messages` + query({ ...search, form: search.key ? search.form : '' });
}

function filters(search) {
  const key = search.key === '' ? {} : search.form === 'hex' ? { keyHex: search.key.replaceAll(' ', '') } : { key: search.key };
  return { ...key, text: search.text, limit: search.limit };
}

function beginning(search) {
  return search.start === 'offset' ? { offset: search.at } : search.start === 'time' ? { time: timestamp(search.at) } : {};
}

function pageLink(name, search, offset, title, id) {
  return link(address(name, { ...search, start: 'offset', at: offset }), title, { class: 'button', id });
}

// Each of the three searches returns { title, summary, hits, gaps, links }.

async function latest(name, search, page) {
  const one = search.partition !== 'all';
  const response = await ask(path('topics', name, 'records') + query({ partition: one ? search.partition : '', ...filters(search) }), page);
  const oldest = Math.min(...response.hits.map(hit => hit.record.offset));
  const pages = one && response.stopped === 'limit' && !search.key && !search.text;
  return {
    title: 'Latest records, newest first',
    summary: `${plural(response.hits.length, 'record')} shown; ${count(response.scannedRecords)} scanned in ${plural(response.partitions, 'partition')}.`,
    hits: response.hits,
    gaps: [
      ...(response.stopped === 'bound' ? ['The search reached its limit before the oldest records. Choose a partition and a start to search those.'] : []),
      ...(response.unscannedPartitions ? [`${plural(response.unscannedPartitions, 'partition')}: not scanned`] : []),
      ...response.failures],
    links: pages ? [pageLink(name, search, Math.max(0, oldest - Number(search.limit)), 'Older', 'older')] : [],
  };
}

async function forwardInAll(name, search, page) {
  // An empty text matches every record.
  const response = await ask(path('topics', name, 'find') + query({ ...beginning(search), ...filters(search) }) + (search.text ? '' : '&text='), page);
  const unfinished = response.searched.filter(one => one.stopped !== 'end').map(one =>
    `partition ${one.partition}: ${one.why || (one.stopped === 'left' ? 'not scanned' : `scanned up to offset ${one.nextOffset}`)}`);
  return {
    title: 'Records by partition, oldest first',
    summary: `${plural(response.hits.length, 'record')} shown; ${count(response.scannedRecords)} scanned in ${plural(response.searched.length, 'partition')}.`,
    hits: response.hits,
    gaps: response.complete ? [] : [...unfinished, ...(response.leftOff ? [`${plural(response.leftOff, 'more partition')}: not scanned`] : [])],
    links: [],
  };
}

async function forwardInOne(name, search, page) {
  const response = await ask(path('topics', name, 'partitions', search.partition, 'records') + query({ ...beginning(search), ...filters(search) }), page);
  return {
    title: `Records of partition ${response.partition}, oldest first`,
    summary: `${plural(response.records.length, 'record')} shown; ${count(response.scannedRecords)} scanned. ${STOPPED[response.stopped]}`
      + ` Start offset ${count(response.logStartOffset)}, end offset ${count(response.highWatermark)}, leader ${response.leader}.`,
    hits: response.records.map(record => ({ partition: response.partition, record })),
    gaps: [],
    links: [
      ...(response.previousOffset === null ? [] : [pageLink(name, search, response.previousOffset, 'Older', 'older')]),
      ...(response.stopped === 'end' ? [] : [pageLink(name, search, response.nextOffset, response.stopped === 'bound' ? 'Continue' : 'Newer', 'newer')])],
  };
}

/** Kept while the console is loaded. */
let indenting = true;

function showResult(section, name, found) {
  const records = h('div', {});
  const draw = () => fill(records, table(`Records of ${name}`, COLUMNS, found.hits.map(hit => row(hit, indenting)), { id: 'records', empty: 'No records were found.' }));
  const indent = h('input', { type: 'checkbox', id: 'indent', checked: indenting, onchange: () => {
    indenting = indent.checked;
    draw();
  } });
  draw();
  fill(section, h('h2', { id: 'result-heading' }, found.title),
    h('div', { class: 'controls spread' }, h('span', { id: 'scanned' }, found.summary), h('span', { class: 'check' }, indent, h('label', { for: 'indent' }, 'Format JSON'))),
    found.gaps.length ? h('div', { class: 'trouble', id: 'gaps' }, h('p', {}, 'The result is incomplete:'), h('ul', {}, found.gaps.map(gap => h('li', {}, gap)))) : null,
    records, found.links.length ? h('p', { class: 'controls' }, found.links) : null);
  announce(found.summary);
}

function searchForm(name, search, submit) {
  const partition = h('select', {}, options([['all', 'all'], ...(search.partition === 'all' ? [] : [[search.partition, search.partition]])], search.partition));
  const start = h('select', {}, options([['newest', 'newest'], ['oldest', 'oldest'], ['offset', 'offset'], ['time', 'time']], search.start));
  const at = h('input', { type: 'text', autocomplete: 'off', value: search.at });
  const text = h('input', { type: 'search', autocomplete: 'off', value: search.text });
  const key = h('input', { type: 'text', autocomplete: 'off', value: search.key });
  const form = h('select', {}, options([['text', 'text'], ['hex', 'hexadecimal']], search.form));
  const limit = h('input', { type: 'number', min: 1, max: 500, required: true, value: search.limit });
  const atField = field('at', 'Offset or time', at, 'A time is 2026-11-30T14:00:00Z, or milliseconds since 1970');
  const element = h('form', { class: 'search', role: 'search', 'aria-label': `Records of ${name}` },
    field('text', 'Value, key or header contains', text), field('key', 'Key equals', key), field('form', 'Key format', form),
    field('partition', 'Partition', partition), field('start', 'Start from', start), atField, field('limit', 'Limit', limit),
    h('button', { type: 'submit', class: 'main' }, 'Search'));
  const validate = () => {
    at.required = start.value === 'offset' || start.value === 'time';
    atField.hidden = !at.required;
    at.setCustomValidity(start.value === 'time' && Number.isNaN(timestamp(at.value.trim()))
      ? 'Enter a time such as 2026-11-30T14:00:00Z, or milliseconds since 1970.' : '');
    partition.setCustomValidity(start.value === 'offset' && partition.value === 'all' ? 'Choose the partition that the offset belongs to.' : '');
  };
  validate();
  element.addEventListener('input', validate);
  element.addEventListener('submit', event => {
    event.preventDefault();
    submit({ partition: partition.value, start: start.value, at: atField.hidden ? '' : at.value.trim(), text: text.value, key: key.value, form: form.value, limit: limit.value });
  });
  const listPartitions = total => partition.replaceChildren(
    ...options([['all', 'all'], ...Array.from({ length: total }, (_, id) => [String(id), String(id)])], partition.value));
  return { element, listPartitions };
}

export function messages(root, page) {
  const [name] = page.parameters;
  const defaults = { partition: page.query.get('start') === 'offset' ? '0' : 'all', start: 'newest', at: '', text: '', key: '', form: 'text', limit: '50' };
  const search = Object.fromEntries(Object.entries(defaults).map(([key, value]) => [key, page.query.get(key) || value]));
  const head = h('section', { 'aria-label': 'Summary' });
  const result = h('section', { 'aria-label': 'Result' });
  const run = async () => {
    fill(result, h('p', { class: 'quiet', role: 'status' }, 'Searching…'));
    const read = search.start === 'newest' ? latest : search.partition === 'all' ? forwardInAll : forwardInOne;
    try {
      showResult(result, name, await read(name, search, page));
    } catch (e) {
      fill(result, h('p', { class: 'trouble', role: 'alert' }, `The records cannot be shown: ${e.message}.`));
    }
  };
  const form = searchForm(name, search, wanted => {
    if (address(name, wanted) === location.hash) {
      run();
    } else {
      location.hash = address(name, wanted);
    }
  });
  root.append(topicTabs(name, 'messages'), head, form.element, result);
  let partitions = 0;
  page.every(10_000, async () => {
    const topic = await ask(path('topics', name) + query({ limit: 1 }), page);
    fill(head, topicFacts(topic));
    if (topic.partitionCount !== partitions) {
      partitions = topic.partitionCount;
      form.listPartitions(partitions);
    }
  });
  run();
  return `Topic ${name}`;
}
