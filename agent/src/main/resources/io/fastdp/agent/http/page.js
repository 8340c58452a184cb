'use strict';
// Renders the status data and polls for updates while the page is visible. External data is inserted as text, never as HTML.
const POLL_INTERVAL = 10000;
const FAST_POLL_INTERVAL = 1500;
const FOLDED = 12;
const SEVERITIES = { critical: 'Critical', error: 'Error', problem: 'Problem', warning: 'Warning' };
const $ = id => document.getElementById(id);
const drawn = new Map();
let data = JSON.parse($('data').textContent);
let plots = [];
let polling = false;
let isLost = false;
let timer;

// Control and formatting characters in names could disguise other text, so they are shown as ?. Long names are truncated.
const plain = text => String(text).slice(0, 500).replace(/[\p{Cc}\p{Cf}\p{Co}\p{Cs}\p{Zl}\p{Zp}]/gu, '?');

function make(tag, attributes, ...content) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes || {})) element.setAttribute(name, value);
  element.append(...content.flat().filter(part => part !== '' && part != null)
    .map(part => part instanceof Node ? part : plain(part)));
  return element;
}

// Re-renders an element only if its state has changed, which preserves focus and scroll position.
function draw(id, state, content) {
  const text = JSON.stringify(state);
  if (drawn.get(id) === text) return;
  drawn.set(id, text);
  $(id).replaceChildren(...[content(state)].flat().filter(part => part !== '').map(part => part instanceof Node ? part : plain(part)));
}

const number = value => value.toLocaleString('en').replaceAll(',', ' ');
const count = (n, one, many) => `${number(n)} ${n === 1 ? one : many || one + 's'}`;
const clock = (seconds, precise) => new Date(seconds * 1000)
  .toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit', ...(precise && { second: '2-digit' }) });

function duration(seconds) {
  const minutes = Math.floor(seconds / 60);
  if (minutes < 1) return 'less than a minute';
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

function moment(seconds) {
  const day = new Date(seconds * 1000).toDateString() === new Date(data.time * 1000).toDateString()
    ? '' : new Date(seconds * 1000).toLocaleDateString('en-GB', { day: 'numeric', month: 'short' }) + ' ';
  return `${day}${clock(seconds)} (${duration(Math.max(0, data.time - seconds))})`;
}

const time = seconds => make('time', { 'data-seconds': seconds, datetime: new Date(seconds * 1000).toISOString() }, moment(seconds));

const advice = parts => parts.map(part => part.command ? make('code', {}, part.command) : part.text);

function findings() {
  const doctor = data.doctor;
  const all = [...data.problems, ...(doctor.findings || [])];
  const worst = Object.keys(SEVERITIES);
  all.sort((a, b) => worst.indexOf(a.severity) - worst.indexOf(b.severity));
  const checked = doctor.time !== undefined;
  const verdict = all.length ? count(all.length, 'problem')
    : checked ? 'No problems' : 'Checking the nodes…';
  draw('verdict', isLost ? `At ${clock(data.time)}: ${verdict.toLowerCase()}` : verdict, text => text);
  document.title = (all.length ? `(${all.length}) ` : '') + plain(data.nickname || data.name) + ' – fastdp';
  const open = new Set([...document.querySelectorAll('#findings details[open]')].map(each => each.dataset.of));
  draw('findings', all, () => all.map(finding => make('li', { class: finding.severity },
    make('p', { class: 'what' }, make('span', { class: 'severity' }, SEVERITIES[finding.severity] + ': '), finding.what),
    make('p', { class: 'quiet' }, finding.since ? ['Since ', time(finding.since)]
      : finding.seen ? ['First seen at ', time(finding.seen)] : ''),
    finding.toDo ? make('p', { class: 'todo' }, 'To do: ', advice(finding.toDoParts)) : '',
    (finding.evidence || []).length ? make('details', { 'data-of': plain(finding.what), ...(open.has(plain(finding.what)) && { open: '' }) },
      make('summary', {}, 'What was seen'), make('ul', {}, finding.evidence.map(line => make('li', {}, line)))) : '')));
  draw('checked', [doctor.time, doctor.unseen, doctor.looking && !checked], () => [
    checked ? [`Checked at ${clock(doctor.time)} with `, make('code', {}, 'fastdp doctor'), '.'] : doctor.looking ? 'Running diagnostics; this takes a few seconds.' : '',
    (doctor.unseen || []).length ? ` Not checked: ${doctor.unseen.join('; ')}.` : ''].flat());
}

const REASONS = {
  'refuse-ingress': 'denied on ingress', 'refuse-egress': 'denied on egress',
  'refuse-unknown-ingress': 'to pods not known yet', 'refuse-unknown-egress': 'from pods not known yet',
  'refuse-stray': 'that belong to no connection', 'refuse-source': 'with a spoofed source',
  'refuse-multicast': 'to a group or a broadcast address',
};

const PATHS = {
  self: ['This node', ''], fastdp: ['fastdp', ''], sleeve: ['sleeve, slower', 'slow'], pending: ['Connected, but no frames arrive', 'bad'],
  none: ['Unreachable', 'bad'], relayed: ['Relayed by', 'slow'], held: ['No connection; frames are still sent', 'bad'],
  gone: ['Gone, still owns addresses', 'bad'], absent: ['Absent', 'bad'],
};

// The fields that say why a path is slower than it could be, with their labels.
const CAUSES = { tunnelled: 'No direct routing: ', reason: '', noTunnel: 'No WireGuard tunnel: ' };

// The causes that all these nodes share. The text of a fallback may name its peer, so its code is compared instead.
function sharedCauses(nodes) {
  const key = (node, field) => node[field] && (field === 'reason' && node.fallback || node[field]);
  return Object.keys(CAUSES).filter(field => nodes.length > 1 && nodes.every(node => node[field] && key(node, field) === key(nodes[0], field)));
}

function pathCell(node) {
  const [text, style] = PATHS[node.way] || [node.way, 'bad'];
  const more = [];
  if (node.direct) more.push('Container traffic is routed directly, without the tunnel');
  if (node.wireguard) more.push(`Through WireGuard to ${node.wireguard}`);
  for (const [field, label] of Object.entries(CAUSES)) if (node[field]) more.push(label + node[field]);
  if (node.left !== undefined) more.push(`For ${duration(node.left)} more, in case only its agent is down`);
  if (node.info) more.push(node.info);
  if (node.missingNames) {
    more.push(`Not connected to ${node.missingNames.join(', ')}${node.missing > node.missingNames.length
      ? ` and ${node.missing - node.missingNames.length} more` : ''}`);
  }
  const lines = more.map(line => make('span', { class: 'quiet' }, line));
  if (style && node.since) lines.push(make('span', { class: 'quiet' }, 'Since ', time(node.since)));
  return [make('span', style ? { class: style } : {}, text + (node.encrypted ? ', encrypted' : '') + (node.via ? ` ${node.via}` : '')), ...lines];
}

function row(node) {
  const cell = (label, value) => make('td', { role: 'cell', class: 'number', 'data-label': label }, value);
  return make('tr', { role: 'row', 'data-name': `${plain(node.nickname)} ${plain(node.name)} ${plain(node.address || '')}`.toLowerCase() },
    make('th', { role: 'rowheader', scope: 'row' }, make('bdi', {}, node.nickname || node.name || node.address),
      node.address && node.nickname ? make('span', { class: 'quiet' }, node.address) : ''),
    make('td', { role: 'cell' }, pathCell(node), node.problem ? make('span', { class: 'quiet bad' }, node.problem) : ''),
    cell('Version', node.version ? node.version.replace(/(-[a-z]+)\..*/, '$1') : '–'),
    cell('Containers', node.containers === undefined ? '–' : number(node.containers)),
    cell('MTU', node.mtu ? String(node.mtu) : '–'),
    cell('Connections', node.connected === undefined ? '–' : number(node.connected)),
    cell('Addresses', node.addresses ? number(node.addresses) : '–'));
}

function table(label, nodes) {
  const head = (text, kind) => make('th', { role: 'columnheader', scope: 'col', ...(kind && { class: kind }) }, text);
  return make('table', { role: 'table', 'aria-label': label },
    make('thead', { role: 'rowgroup' }, make('tr', { role: 'row' }, head('Node'), head('Path from this node'),
      head('Version', 'number'), head('Containers', 'number'), head('MTU', 'number'), head('Connections', 'number'), head('Addresses', 'number'))),
    make('tbody', { role: 'rowgroup' }, nodes.map(row)));
}

// Adds what 'fastdp nodes' shows: each member's own report, and the absent members.
function withMembers() {
  const members = new Map(data.members.map(member => [member.peer, member]));
  const seen = member => member.lastContact && Date.parse(member.lastContact) / 1000;
  const all = data.nodes.map(node => {
    const member = members.get(node.name);
    members.delete(node.name);
    return member ? { since: seen(member), ...node, version: member.version, containers: member.containers, problem: member.problems[0] } : node;
  });
  return [...all, ...[...members.values()].filter(member => member.state === 'absent').map(member =>
    ({ name: member.peer, nickname: member.name, address: member.address, way: 'absent', since: seen(member), problem: member.problems[0] }))];
}

function nodes() {
  const host = node => (node.address || '').replace(/:\d+$/, '');
  const known = withMembers().map(node => ({ ...data.attempts.find(attempt => host(attempt) && host(attempt) === host(node)), ...node }));
  const connected = known.filter(node => ['fastdp', 'sleeve', 'pending'].includes(node.way));
  const shared = [];
  for (const field of sharedCauses(connected)) {
    shared.push(`All ${number(connected.length)} connected nodes have this in common. ${CAUSES[field] || 'No path in the kernel: '}${connected[0][field]}`);
    connected.forEach(node => delete node[field]);
  }
  const attempts = data.attempts.filter(attempt => !known.some(node => host(node) === host(attempt)))
    .map(attempt => ({ ...attempt, name: attempt.address, nickname: '', way: 'none' }));
  const worst = ['bad', 'slow', ''];
  const rank = node => worst.indexOf((PATHS[node.way] || ['', 'bad'])[1]);
  const all = [...known, ...attempts].sort((a, b) => rank(a) - rank(b)
    || (a.nickname || a.name).localeCompare(b.nickname || b.name, 'en', { numeric: true }));
  const isWell = node => ['self', 'fastdp'].includes(node.way) && !node.missing && !node.problem;
  const well = all.filter(isWell);
  const ill = all.filter(node => !isWell(node));
  const others = known.filter(node => node.way !== 'self');
  const by = way => others.filter(node => node.way === way).length;
  const reached = by('fastdp') + by('sleeve') + by('relayed');
  // A departed node and an unreachable address may be the same node.
  const unreached = Math.max(others.length - reached, data.attempts.length);
  const total = reached + unreached;
  const ways = [[by('fastdp'), 'over fastdp'], [by('sleeve'), 'over sleeve'], [by('relayed'), 'relayed'], [unreached, 'unreachable']];
  draw('reach', total === 0 ? 'No other node is connected.'
    : total === by('fastdp') ? `${total === 1 ? 'The other node is' : `All ${number(total)} other nodes are`} reached over fastdp.`
      : `${count(total, 'other node')}: ${ways.filter(([n]) => n).map(([n, text]) => `${number(n)} ${text}`).join(', ')}.`, text => text);
  const fast = well.filter(node => node.way !== 'self').length;
  const wellTitle = fast ? `This node, and ${count(fast, 'node')} reached over fastdp` : 'This node';
  const folded = document.querySelector('#nodes details');
  const open = folded ? folded.open : well.length <= FOLDED;
  draw('nodes', [shared, all.map(({ left, ...node }) => node)], () => [
    shared.length ? make('div', { id: 'shared' }, shared.map(line => make('p', {}, line))) : '',
    ill.length ? table('Nodes with problems', ill) : '',
    well.length ? make('details', open ? { open: '' } : {},
      make('summary', {}, wellTitle),
      table(wellTitle, well)) : '']);
  find();
}

function find() {
  const wanted = $('find').value.trim().toLowerCase();
  for (const each of document.querySelectorAll('#nodes tbody tr')) each.hidden = !each.dataset.name.includes(wanted);
  if (wanted) for (const each of document.querySelectorAll('#nodes details')) each.open = true;
}

function containerTable({ name, containers }) {
  return make('table', { role: 'table', 'aria-label': `Containers of ${plain(name)}` },
    make('thead', { role: 'rowgroup' }, make('tr', { role: 'row' },
      ['Container', 'Host', 'Address'].map(text => make('th', { role: 'columnheader', scope: 'col' }, text)))),
    make('tbody', { role: 'rowgroup' }, containers.map(each => make('tr', { role: 'row' },
      make('th', { role: 'rowheader', scope: 'row' }, each.names.join(', ')),
      make('td', { role: 'cell' }, make('bdi', {}, each.node)), make('td', { role: 'cell' }, each.address)))));
}

function dockerNetwork(network, open) {
  const { name, subnet, isolated, containers, total } = network;
  const size = containers ? count(total, 'container') : 'containers unknown, because DNS is off';
  return make('details', { 'data-of': name, ...(open && { open: '' }) },
    make('summary', {}, make('strong', {}, name), ` ${subnet}${isolated ? ', isolated' : ''}, ${size}`),
    total ? containerTable(network) : '',
    total > containers?.length ? make('p', { class: 'quiet' }, make('code', {}, 'fastdp status dns'), ` lists the other ${number(total - containers.length)}.`) : '');
}

function dockerNetworks() {
  const open = new Map([...document.querySelectorAll('#networks details')].map(each => [each.dataset.of, each.open]));
  draw('networks', data.networks || [], networks => networks.length ? make('section', { 'aria-labelledby': 'docker' },
    make('h2', { id: 'docker' }, 'Docker networks'),
    networks.map(each => dockerNetwork(each, open.get(each.name) ?? each.total <= FOLDED))) : '');
}

function multicastFacts({ error, groups, subscribers, sent, suppressed, flooded }) {
  const share = suppressed ? `, ${Math.round(100 * suppressed / (sent + suppressed))}% of all copies` : '';
  const names = ({ names, count }) => names.map(plain).join(', ') + (count > names.length ? ` and ${number(count - names.length)} more` : '');
  return [
    ['Snooping', error ? `The kernel does not filter: ${error}` : 'On'],
    ['Joined here', groups ? `${count(groups, 'group')}, by ${count(subscribers, 'subscriber')}` : 'No groups'],
    ['Sent', short(sent, 'B')],
    ['Suppressed', short(suppressed, 'B') + share],
    ['Get all groups', flooded.length ? flooded.map(each => make('div', {}, make('bdi', {}, names(each)), `: ${each.reason}`)) : 'No nodes']];
}

function networkFacts(networks) {
  if (!networks.length) return [['Networks', 'None has a container on this node']];
  return networks.map(network => [network.Subnet,
    [...network.Members, ...network.NotIsolated.map(name => `${name}: not isolated until it is recreated`)].map(text => make('div', {}, text))]);
}

function facts() {
  const section = (title, id, rows) => make('section', { 'aria-labelledby': id }, make('h2', { id }, title),
    make('dl', {}, rows.filter(([, value]) => value !== undefined && value !== '').map(([name, value]) => [make('dt', {}, name), make('dd', {}, value)]).flat()));
  const { addresses, policies, podMtu, multicast, isolation } = data;
  // The list of Docker networks shows their isolated containers already.
  const unnamed = isolation?.Networks.filter(each => each.NotIsolated.length || !data.networks?.some(it => it.containers && it.subnet === each.Subnet));
  const showsIsolation = isolation && (unnamed.length > 0 || !data.networks?.length);
  const inClear = data.nodes.filter(node => ['fastdp', 'sleeve'].includes(node.way) && !node.encrypted).length;
  const state = [inClear, addresses, policies, podMtu, multicast, unnamed, showsIsolation, data.rules, data.bridgeType, data.directRouting, data.natTraversal, data.encryption, data.name];
  draw('facts', state, () => [
    section('This node', 'this', [
      ['Peer name', data.name],
      ['Encryption', !data.encryption ? 'Off: no password is set' : inClear ? `On, but not to ${count(inClear, 'node')} in a trusted subnet` : 'On'],
      ['Container MTU', podMtu && `${podMtu.mtu} (${podMtu.why})`],
      ['Bridge type', data.bridgeType],
      ['Direct routing', data.directRouting],
      ['NAT traversal', data.natTraversal],
      ['Host rules', data.rules]]),
    addresses ? section('Addresses', 'addresses', [
      ['State', addresses.summary],
      ['Range', `${addresses.range}, ${number(addresses.size)} addresses`],
      ['In use here', number(addresses.used)],
      ['Waiting', addresses.waiting ? count(addresses.waiting, 'request') : '']]) : '',
    showsIsolation ? section('Isolated networks', 'isolation', networkFacts(unnamed)) : '',
    multicast ? section('Multicast', 'multicast', multicastFacts(multicast)) : '',
    policies ? section('Network policies', 'policies', [
      ['State', policies.summary],
      ['Policies', `${number(policies.all)}, ${number(policies.isolating)} for pods of this node`],
      ['Errors', policies.mistakes ? number(policies.mistakes) : ''],
      ['Dropped', policies.dropped.length ? policies.dropped.map(drop => make('div', {}, `${count(drop.packets, 'packet')} ${REASONS[drop.reason] || drop.reason}`)) : 'Nothing'],
      ['Blocked', policies.blocked.length ? policies.blocked.map(port =>
        make('div', {}, `${count(port.connections, 'connection')} to ${port.protocol} ${port.port || ''}`)) : '']]) : '']);
}

const short = (value, unit) => {
  for (const [size, prefix] of [[1e12, 'T'], [1e9, 'G'], [1e6, 'M'], [1e3, 'k']]) if (value >= size) return `${+(value / size).toPrecision(3)} ${prefix}${unit}`;
  return `${+value.toPrecision(3)} ${unit}`.trim();
};

function measured() {
  const history = data.history;
  const bits = octets => octets && octets.map(each => each === null ? null : each * 8);
  return [
    { title: 'Connections', near: true, unit: '', series: [['in use', history.fastdp.map((n, i) => n + history.sleeve[i])], ['over fastdp', history.fastdp]] },
    { title: 'Traffic with other nodes', unit: 'bit/s', series: [['in', bits(history.received)], ['out', bits(history.sent)]] },
    { title: 'Multicast to other nodes', unit: 'bit/s', quiet: 'None in this period', series: [['sent', bits(history.multicastSent)], ['suppressed', bits(history.multicastSuppressed)]] },
    { title: 'Dropped packets', unit: '/s', quiet: 'None in this period', series: [['by policies', history.blocked], ['agent overloaded', history.lost]] },
    { title: 'CPU usage of the agent', unit: '%', series: [['of one core', history.processor]] },
  ].filter(plot => plot.series[0][1]);
}

function caption(plot, at) {
  const keys = plot.series.map(([name, values], i) => make('span', { class: i ? 'key second' : 'key' },
    `${values[at] == null ? '–' : short(values[at], plot.unit)} ${name}`));
  return keys.flatMap((key, i) => i ? [make('br'), key] : [key]);
}

function altText(plot) {
  return `${plot.title} in the last hour. ` + plot.series.map(([name, values]) => {
    const known = values.filter(value => value !== null);
    return `${name}: now ${short(known.at(-1) || 0, plot.unit)}, minimum ${short(Math.min(...known), plot.unit)}, maximum ${short(Math.max(...known), plot.unit)}`;
  }).join('. ');
}

function options(plot, place, captions, times) {
  const style = getComputedStyle(document.documentElement);
  const colour = name => style.getPropertyValue(name).trim();
  const axis = { stroke: colour('--quiet'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false }, font: '12px system-ui' };
  return {
    width: place.clientWidth, height: place.clientHeight, legend: { show: false }, padding: [8, 18, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false }, sync: { key: 'hour' } },
    scales: { y: { range: (self, low, high) => plot.near ? [Math.max(0, low - 1), high + 1] : [0, Math.max(high, plot.unit === '%' ? 5 : 1) * 1.1] } },
    axes: [
      { ...axis, size: 24, space: 60, values: (self, splits) => splits.map(seconds => clock(seconds)) },
      { ...axis, size: 56, space: 34, incrs: plot.near ? [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000] : undefined,
        values: (self, splits) => splits.map(value => short(value, plot.unit === 'bit/s' ? '' : plot.unit)) }],
    series: [{}, ...plot.series.map((each, i) => ({ stroke: colour(i ? '--second' : '--first'), width: 1.5, points: { show: false }, spanGaps: false }))],
    hooks: { setCursor: [self => captions(self.cursor.idx == null ? times.length - 1 : self.cursor.idx)] },
  };
}

function drawPlots() {
  plots.forEach(plot => plot.destroy());
  plots = [];
  const times = data.history.time;
  if (times.length < 2) {
    $('plots').replaceChildren(make('p', { class: 'quiet' }, 'The agent has just started; plots appear within a minute.'));
    return;
  }
  const made = measured().map(plot => {
    const text = make('p');
    const isQuiet = plot.quiet && plot.series.every(([, values]) => values.every(value => !value));
    const place = make('div', { class: isQuiet ? 'none' : 'plot', role: 'img', 'aria-label': isQuiet ? `${plot.title}: ${plot.quiet}` : altText(plot) },
      isQuiet ? plot.quiet : '');
    return { plot, text, place, isQuiet, figure: make('figure', {}, make('figcaption', {}, make('h3', {}, plot.title), text), place) };
  });
  $('plots').replaceChildren(...made.map(each => each.figure));
  const captions = at => {
    $('hour').textContent = at === times.length - 1 ? 'Last hour' : `At ${clock(times[at])}`;
    made.forEach(({ plot, text, isQuiet }) => isQuiet || text.replaceChildren(...caption(plot, at)));
  };
  captions(times.length - 1);
  plots = made.filter(each => !each.isQuiet).map(({ plot, place }) =>
    new uPlot(options(plot, place, captions, times), [times, ...plot.series.map(([, values]) => values)], place));
}

function show() {
  draw('node', data.nickname || data.name, text => make('bdi', {}, text));
  draw('about', `fastdp ${data.version}`, text => text);
  draw('updated', `As of ${clock(data.time, true)}`, text => text);
  findings();
  nodes();
  dockerNetworks();
  facts();
  for (const each of document.querySelectorAll('time')) each.textContent = moment(Number(each.dataset.seconds));
  draw('footer', location.host, host => ['The same as text: ', make('code', {}, `curl http://${host}${location.pathname}`),
    '. On the node: ', make('code', {}, 'fastdp doctor'), ', which also works without an agent.']);
}

function lost(now) {
  isLost = now;
  const usesSleeve = data.nodes.some(node => node.way === 'sleeve');
  draw('lost', isLost && data.time, () => isLost ? make('p', {}, make('strong', {}, `The agent has not answered since ${clock(data.time, true)}.`),
    ' This page shows the state at that time. ', usesSleeve ? 'If it has stopped, traffic over sleeve is interrupted; traffic over fastdp continues. ' : 'Container traffic over fastdp continues. ',
    'On the node, ', make('code', {}, 'fastdp doctor'), ' says why.') : '');
  findings();
}

async function refresh() {
  let wait = POLL_INTERVAL;
  if (polling) return;
  if (!document.hidden) {
    polling = true;
    try {
      const answer = await fetch(location.pathname.replace(/\/$/, '') + '/page', { signal: AbortSignal.timeout(POLL_INTERVAL) });
      if (!answer.ok) throw new Error(answer.statusText);
      const now = await answer.json();
      if (now.version !== data.version) return location.reload();
      const moved = now.history.time.at(-1) !== data.history.time.at(-1);
      data = now;
      lost(false);
      show();
      if (moved) drawPlots();
      if (data.doctor.looking) wait = FAST_POLL_INTERVAL;
    } catch {
      lost(true);
    }
    polling = false;
  }
  timer = setTimeout(refresh, wait);
}

function again() {
  clearTimeout(timer);
  refresh();
}

show();
drawPlots();
timer = setTimeout(refresh, data.doctor.looking ? FAST_POLL_INTERVAL : POLL_INTERVAL);
document.addEventListener('visibilitychange', () => document.hidden || again());
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawPlots);
new ResizeObserver(() => plots.forEach(plot => {
  const place = plot.root.parentElement;
  if (place.clientWidth !== plot.width) plot.setSize({ width: place.clientWidth, height: place.clientHeight });
})).observe($('plots'));
$('find').addEventListener('input', find);
