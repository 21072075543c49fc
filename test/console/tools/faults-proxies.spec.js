import { test as base, expect } from '@playwright/test';
import nacos from 'nacos';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { withCluster } from '../kit/fixtures.js';
import { Links } from '../kit/links.js';
import { Proxy } from '../kit/proxies.js';

/** A multiple of three, so that round robin can give a provider the same node for each heartbeat. */
const providers = 30;
const beatIntervalMs = 5000;

const page = readFileSync(new URL('../../../docs/proxies.md', import.meta.url), 'utf8');
const printedCopies = Number(page.match(/serverList: Array\((\d+)\)/)[1]);

/** Makes the HTTP port of HAProxy's section a TCP balancer. */
const tcp = (method) => (section) =>
  section
    .replace('mode http', `mode tcp\n  balance ${method}`)
    .replace(/^ {2}(option forwardfor|acl|http-request|retry-on)\b.*\n/gm, '');

const printed = { nginx: { proxy: 'nginx' }, haproxy: { proxy: 'haproxy' } };
const balancers = {
  'tcp-in-turn': { proxy: 'haproxy', edit: tcp('roundrobin'), copies: printedCopies },
  'tcp-at-random': { proxy: 'haproxy', edit: tcp('random(1)'), copies: printedCopies },
};
const control = { 'tcp-one-address': { proxy: 'haproxy', edit: tcp('roundrobin') } };

/** Proxies before one cluster. Each has a service of its name, which real Node.js clients provide through it. */
class Site {
  fronts = {};
  clients = [];

  constructor(cluster, links) {
    this.cluster = cluster;
    this.links = links;
  }

  async startProxies(kinds) {
    for (const [name, { proxy, edit }] of Object.entries(kinds)) {
      this.fronts[name] = new Proxy(proxy);
      await this.fronts[name].start(this.cluster, edit);
    }
  }

  /** Spreads the starts, and thus the heartbeats, over one interval. */
  async startProviders(kinds) {
    const logger = { debug() {}, info() {}, warn() {}, error() {} };
    for (let port = 1; port <= providers; port++) {
      for (const [name, { copies = 1 }] of Object.entries(kinds)) {
        const client = new nacos.NacosNamingClient({
          logger,
          serverList: Array(copies).fill(this.fronts[name].address),
        });
        this.clients.push(client);
        await client.ready();
        await client.registerInstance(name, { ip: '127.0.7.5', port });
      }
      await sleep(beatIntervalMs / providers);
    }
    await sleep(2 * beatIntervalMs); // until the first heartbeats
  }

  /** Reads a node's lists every second, and counts for each service those that lack a healthy provider. */
  async countShortLists(node, seconds) {
    const short = Object.fromEntries(Object.keys(this.fronts).map((name) => [name, 0]));
    for (let second = 0; second < seconds; second++) {
      for (const name of Object.keys(short)) {
        const { hosts } = await (await fetch(`${node.url}/nacos/v1/ns/instance/list?serviceName=${name}`)).json();
        if (hosts.filter(({ healthy }) => healthy).length !== providers) short[name]++;
      }
      await sleep(1000);
    }
    console.log(`short lists of ${seconds}:`, JSON.stringify(short));
    return short;
  }

  /** Reads a list and a configuration through each proxy ten times a second, and returns the failures. */
  async failedReads(seconds) {
    const failed = [];
    let count = 0;
    let slowestMs = 0;
    for (const end = Date.now() + seconds * 1000; Date.now() < end; await sleep(100)) {
      for (const [name, { url }] of Object.entries(this.fronts)) {
        for (const path of [`ns/instance/list?serviceName=${name}`, 'cs/configs?dataId=a&group=g']) {
          const began = Date.now();
          const response = await fetch(`${url}/nacos/v1/${path}`);
          const text = await response.text();
          count++;
          slowestMs = Math.max(slowestMs, Date.now() - began);
          if (!response.ok || !text.includes('127.0.7.5')) failed.push(`${name} ${path}: ${response.status}`);
        }
      }
    }
    console.log(`failed reads of ${count}: ${failed.length}; the slowest took ${slowestMs} ms`);
    return failed;
  }

  async stop() {
    await Promise.all(this.clients.map((client) => client.close()));
    await Promise.all(Object.values(this.fronts).map((front) => front.stop()));
  }
}

const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needed fixtures from the pattern
  async site({}, use) {
    const links = new Links();
    const flags = { 'election-timeout': undefined }; // the default
    await withCluster({ size: 3, auth: false, flags, links }, async (cluster) => {
      const site = new Site(cluster, links);
      await use(site);
      await site.stop();
    });
    await links.stop();
  },
});

/** The distinct statuses of enough requests at once to reach every node. Each waits as long as Node.js does. */
async function statusesOf(url, options) {
  const send = () => fetch(url, { ...options, signal: AbortSignal.timeout(5000) });
  const responses = await Promise.all(Array.from({ length: 45 }, send));
  return [...new Set(responses.map(({ status }) => status))].sort();
}

test('Node.js providers stay listed while a follower is cut off', async ({ site }) => {
  const kinds = { ...printed, ...balancers, ...control };
  await site.startProxies(kinds);
  await site.startProviders(kinds);
  const [leader, follower] = await site.cluster.byRole();
  site.links.cutOff(follower);
  const { 'tcp-one-address': withoutRemedy, ...short } = await site.countShortLists(leader, 120);
  expect(short).toEqual({ nginx: 0, haproxy: 0, 'tcp-in-turn': 0, 'tcp-at-random': 0 });
  expect(withoutRemedy, 'the cut does harm').toBeGreaterThan(0);
});

test('Node.js providers stay listed while a follower hangs', async ({ site }) => {
  await site.startProxies(printed);
  await site.startProviders(printed);
  const [leader, follower] = await site.cluster.byRole();
  follower.process.kill('SIGSTOP');
  expect(await site.countShortLists(leader, 45)).toEqual({ nginx: 0, haproxy: 0 });
});

test('of the writes that a cut-off follower refuses, only registrations are repeated', async ({ site }) => {
  await site.startProxies(printed);
  const [, follower] = await site.cluster.byRole();
  site.links.cutOff(follower);
  await expect.poll(async () => (await (await fetch(`${follower.url}/api/v1/status`)).json()).leader).toBe('');
  const native = { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: '{}' };
  for (const [name, { url }] of Object.entries(site.fronts)) {
    const instance = `${url}/nacos/v1/ns/instance?serviceName=${name}&ip=127.0.7.5&port=1`;
    expect(await statusesOf(instance, { method: 'POST' }), name).toEqual([200]);
    expect(await statusesOf(instance, { method: 'DELETE' }), name).toEqual([200, 503]);
    expect(await statusesOf(`${url}/api/v1/instance?service=${name}&ip=127.0.7.5&port=2`, native), name).toContain(503);
  }
});

test('reads continue through both proxies during an election and without a majority', async ({ site }) => {
  await site.cluster.publish({ dataId: 'a', group: 'g', content: '127.0.7.5' });
  await site.startProxies(printed);
  await site.startProviders(printed);
  const [leader, follower, last] = await site.cluster.byRole();
  const duringElection = site.failedReads(10);
  await leader.kill();
  expect(await duringElection).toEqual([]);
  site.links.cutOff(follower);
  expect(await site.failedReads(40)).toEqual([]);
  await last.kill();
  expect(await site.failedReads(15)).toEqual([]);
});
