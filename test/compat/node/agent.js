'use strict';
// Lets the runner use the configuration client of the npm package nacos. The README of test/compat has the requests.

const path = require('node:path');
const readline = require('node:readline');
// NacosConfigClient wraps DataClient so that all clients on a host, in any process, use the first one and its
// settings through port 7777.
const { DataClient } = require('nacos');

const clients = new Map();

const write = line => process.stdout.write(JSON.stringify({ began: Date.now() * 1000, ...line }) + '\n');

function connect(r) {
  const client = new DataClient({
    serverAddr: r.servers, namespace: r.namespace, username: r.user, password: r.password, cacheDir: path.resolve('cache', r.client),
  });
  client.on('error', err => console.error(r.client, err.message));
  return client;
}

async function call(r) {
  const client = clients.get(r.client);
  switch (r.do) {
    case 'config-open':
      clients.set(r.client, connect(r));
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
