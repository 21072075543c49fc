'use strict';
// Lets the runner use the naming and configuration clients of the npm package nacos. The README of test/compat has the requests.

const path = require('node:path');
const readline = require('node:readline');
// NacosConfigClient wraps DataClient so that all clients on a host, in any process, use the first one and its
// settings through port 7777.
const { DataClient, NacosNamingClient } = require('nacos');

const clients = new Map();
const logger = { debug() {}, info() {}, warn: console.error, error: console.error };

const write = line => process.stdout.write(JSON.stringify({ began: Date.now() * 1000, ...line }) + '\n');

function transport(r) {
  if (!r.tls) return {};
  const ca = require('node:fs').readFileSync('ca.pem');
  const request = (url, options) => require('urllib').request(url, { ...options, ca, rejectUnauthorized: true });
  const tls = { ssl: true, httpclient: { request } };
  return tls;
}

async function connectNaming(r) {
  const client = new NacosNamingClient({
    serverList: r.servers, namespace: r.namespace || 'public', username: r.user, password: r.password, logger, ...transport(r),
  });
  await client.ready();
  return client;
}

function connectConfigs(r) {
  const client = new DataClient({
    serverAddr: r.servers, namespace: r.namespace, username: r.user, password: r.password, cacheDir: path.resolve('cache', r.client),
    ...transport(r),
  });
  client.on('error', err => console.error(r.client, err.message));
  return client;
}

async function call(r) {
  const client = clients.get(r.client);
  switch (r.do) {
    case 'open':
      clients.set(r.client, await connectNaming(r));
      return {};
    case 'register':
      await client.registerInstance(r.service, r.hosts[0], r.group);
      return {};
    case 'subscribe':
      client.subscribe({ serviceName: r.service, groupName: r.group },
        hosts => write({ event: 'push', client: r.client, group: r.group, service: r.service, hosts }));
      return {};
    case 'config-open':
      clients.set(r.client, connectConfigs(r));
      return {};
    case 'config-publish':
      await client.publishSingle(r.dataId, r.group, r.content);
      return {};
    case 'config-remove':
      await client.remove(r.dataId, r.group);
      return {};
    case 'config-read':
      return { content: await client.getConfig(r.dataId, r.group) };
    case 'config-listen':
      client.subscribe({ dataId: r.dataId, group: r.group },
        content => write({ event: 'config', client: r.client, group: r.group, dataId: r.dataId, content }));
      return {};
    default:
      throw new Error(`do ${r.do}: unknown`);
  }
}

readline.createInterface({ input: process.stdin })
  .on('line', async text => {
    const r = JSON.parse(text);
    write({ id: r.id, ...await call(r).catch(err => ({ error: String(err) })) });
  })
  .on('close', () => process.exit(0)); // nobody asks any more; long polls would keep the process
write({ event: 'ready', names: [] });
