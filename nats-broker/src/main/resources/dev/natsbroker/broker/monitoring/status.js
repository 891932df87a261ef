// Shows on the index page what the monitoring pages tell. It asks for them only while somebody looks.
'use strict';

const SERVER_SECONDS = 2;
const STREAM_SECONDS = 10;
const ROWS = 10;
const POINTS = 60;

const traffic = [];
let before = null;

const element = id => document.getElementById(id);
const count = number => Math.round(number).toLocaleString('en');

function bytes(number) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  while (number >= 1024 && unit < units.length - 1) {
    number /= 1024;
    unit++;
  }
  return number.toFixed(unit === 0 || number >= 100 ? 0 : 1) + ' ' + units[unit];
}

async function page(name) {
  const response = await fetch(document.body.dataset.pages + name, {cache: 'no-store', signal: AbortSignal.timeout(8000)});
  return response.json();
}

// Everything that comes from the server becomes text, never markup.
function add(parent, tag, text, style) {
  const child = document.createElement(tag);
  child.textContent = text;
  if (style) child.className = style;
  parent.append(child);
  return child;
}

function showFigures(figures) {
  const list = element('figures');
  list.replaceChildren();
  for (const [name, value, bad] of figures) {
    const card = add(list, 'div', '', bad ? 'bad' : '');
    add(card, 'dt', name);
    add(card, 'dd', value);
  }
}

function showTable(id, columns, rows) {
  const place = element(id);
  place.hidden = rows.length === 0;
  const table = place.querySelector('table');
  table.replaceChildren();
  const head = add(add(table, 'thead', ''), 'tr', '');
  columns.forEach(([name, , style]) => add(head, 'th', name, style === 'text' ? style : ''));
  const body = add(table, 'tbody', '');
  for (const row of rows) {
    const line = add(body, 'tr', '');
    columns.forEach(([, value, style]) => add(line, 'td', value(row), typeof style === 'function' ? (style(row) ? 'bad' : '') : style));
  }
}

function drawTraffic() {
  const top = Math.max(1, ...traffic.flat());
  ['in', 'out'].forEach((line, index) => {
    const points = traffic.map((rates, at) => (at * 100 / (POINTS - 1)) + ',' + (58 - rates[index] * 56 / top));
    document.querySelector('#traffic .' + line).setAttribute('points', points.join(' '));
  });
}

// What has happened in a second since the page was read last.
function rates(varz, now) {
  const seconds = before ? (now - before.at) / 1000 : 0;
  const rate = field => seconds > 0 ? Math.max(0, varz[field] - before.varz[field]) / seconds : 0;
  const result = {messagesIn: rate('in_msgs'), messagesOut: rate('out_msgs'), bytesIn: rate('in_bytes'), bytesOut: rate('out_bytes')};
  before = {varz, at: now};
  return result;
}

function jetStreamFigures(jetstream) {
  if (!jetstream || !jetstream.config) return [];
  const {config, stats} = jetstream;
  const full = (used, limit) => limit > 0 && used > limit * 0.9;
  return [
    ['Files of streams', bytes(stats.storage) + ' of ' + bytes(config.max_storage), full(stats.storage, config.max_storage)],
    ['Memory of streams', bytes(stats.memory) + ' of ' + bytes(config.max_memory), full(stats.memory, config.max_memory)],
    ['JetStream API errors', count(stats.api.errors)],
  ];
}

async function showStatus() {
  const [varz, routez, health] = await Promise.all(['varz', 'routez', 'findingsz?limit=3'].map(page));
  const servers = serversOf(varz, routez);
  showServer(varz);
  showCluster(varz.cluster.name, servers);
  showHealth(health);
}

// A server has several routes. JetStream also knows members that this server has not seen since its start.
function serversOf(varz, routez) {
  const servers = new Map();
  const note = server => servers.set(server.name, server);
  note({name: varz.server_name, state: 'this server'});
  routez.routes.forEach(route => note({name: route.remote_name, state: 'connected', rtt: route.rtt}));
  (varz.jetstream.meta?.replicas ?? []).filter(peer => peer.offline).forEach(({name}) => note({name, state: 'offline', missing: true}));
  (routez.missing ?? []).forEach(name => note({name, state: 'no route', missing: true}));
  return [...servers.values()].sort((a, b) => a.name.localeCompare(b.name));
}

function showCluster(name, servers) {
  element('cluster').querySelector('h2').textContent = 'Cluster ' + name;
  showTable('cluster', [
    ['Server', s => s.name, 'text'],
    ['State', s => s.state, s => s.missing],
    ['Round trip', s => s.rtt || ''],
  ], name ? servers : []);
}

function showServer(varz) {
  const rate = rates(varz, performance.now());
  traffic.push([rate.messagesIn, rate.messagesOut]);
  if (traffic.length > POINTS) traffic.shift();
  drawTraffic();
  element('server').textContent = varz.server_name + ', up ' + varz.uptime;
  showFigures([
    ['Connections', count(varz.connections)],
    ['Subscriptions', count(varz.subscriptions)],
    ['Messages in / s', count(rate.messagesIn)],
    ['Messages out / s', count(rate.messagesOut)],
    ['Data in / s', bytes(rate.bytesIn)],
    ['Data out / s', bytes(rate.bytesOut)],
    ['Slow consumers', count(varz.slow_consumers), varz.slow_consumers > 0],
    ['Processor', varz.cpu + ' % of ' + varz.cores + ' cores'],
    ['Memory', bytes(varz.mem)],
    ...jetStreamFigures(varz.jetstream),
  ]);
}

function showHealth({ status, total, findings }) {
  const titles = findings.map(finding => finding.title);
  const more = total > titles.length ? ['and ' + (total - titles.length) + ' more in /findingsz'] : [];
  element('health').textContent = [...titles, ...more].join('; ') || 'healthy';
  element('health').className = status === 'ok' ? '' : 'bad';
}

async function showConnections() {
  const {connections} = await page('connz?sort=pending&limit=' + ROWS);
  showTable('connections', [
    ['Client', c => c.name || c.ip + ':' + c.port, 'text'],
    ['Language', c => c.lang || '', 'text'],
    ['Waiting for it', c => bytes(c.pending_bytes), c => c.pending_bytes > 0],
    ['Messages from', c => count(c.in_msgs)],
    ['Messages to', c => count(c.out_msgs)],
    ['Subscriptions', c => count(c.subscriptions)],
    ['Round trip', c => c.rtt || ''],
  ], connections || []);
}

async function showStreams() {
  const jsz = await page('jsz?consumers=1&limit=256');
  const streams = (jsz.account_details || []).flatMap(account =>
    (account.stream_detail || []).map(stream => ({...stream, account: account.name})));
  const consumers = streams.flatMap(stream =>
    (stream.consumer_detail || []).map(consumer => ({...consumer, account: stream.account})));
  const name = (account, text) => account === '$G' ? text : account + ' › ' + text;
  showTable('streams', [
    ['Stream', s => name(s.account, s.name), 'text'],
    ['Messages', s => count(s.state.messages)],
    ['Size', s => bytes(s.state.bytes)],
    ['Last sequence', s => count(s.state.last_seq)],
    ['Consumers', s => count(s.state.consumer_count)],
    ['Lost', s => count(s.state.lost ? (s.state.lost.msgs || []).length : 0), s => s.state.lost],
  ], streams.sort((a, b) => b.state.bytes - a.state.bytes).slice(0, ROWS));
  showTable('consumers', [
    ['Consumer', c => name(c.account, c.stream_name + ' › ' + c.name), 'text'],
    ['Not delivered yet', c => count(c.num_pending)],
    ['Not acknowledged', c => count(c.num_ack_pending)],
    ['Delivered again', c => count(c.num_redelivered), c => c.num_redelivered > 0],
    ['Waiting requests', c => count(c.num_waiting)],
  ], consumers.sort((a, b) => b.num_pending + b.num_ack_pending - a.num_pending - a.num_ack_pending).slice(0, ROWS));
}

function every(seconds, ...shows) {
  const step = async () => {
    if (!document.hidden) {
      try {
        await Promise.all(shows.map(show => show()));
      } catch (problem) {
        element('health').textContent = 'the server does not answer: ' + problem.message;
        element('health').className = 'bad';
      }
    }
    setTimeout(step, seconds * 1000);
  };
  step();
}

every(SERVER_SECONDS, showStatus, showConnections);
every(STREAM_SECONDS, showStreams);
