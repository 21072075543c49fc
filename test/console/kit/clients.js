import { expect } from '@playwright/test';
import nacos from 'nacos';
import nacosConfig from 'nacos-config';
import { createHash, randomUUID } from 'node:crypto';
import { request } from 'node:http';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const silent = { info() {}, debug() {}, warn() {}, error() {}, log() {} };

/** The unmodified Node.js client of Nacos. */
export async function nacosClient({ nodes, admin }) {
  const serverList = nodes.map((node) => node.flags['http-addr']);
  const client = new nacos.NacosNamingClient({
    logger: silent,
    serverList,
    username: admin.user,
    password: admin.password,
  });
  for (const part of [client, client._hostReactor]) part.on('error', silent.error); // it repeats a failed poll
  await client.ready();
  return client;
}

/** Reads a service's list once, as a 1.x client that takes no pushes. That makes app a consumer. */
export async function readList(
  { token },
  node,
  serviceName,
  app,
  { agent = 'Nacos-Java-Client:v1.4.7', ...params } = {},
) {
  const query = new URLSearchParams({ serviceName, app, accessToken: token, ...params });
  const response = await fetch(`${node.url}/nacos/v1/ns/instance/list?${query}`, {
    headers: { app, 'User-Agent': agent },
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** A length-delimited protobuf field of less than 16 KiB. */
function field(number, content) {
  const bytes = Buffer.from(content);
  return Buffer.concat([Buffer.of((number << 3) | 2, bytes.length | 0x80, bytes.length >> 7), bytes]);
}

/** One gRPC message with a Nacos payload. */
function message(type, body, { ip = '', token = '' } = {}) {
  const header = field(7, Buffer.concat([field(1, 'accessToken'), field(2, token)]));
  const metadata = Buffer.concat([field(3, type), field(8, ip), header]);
  const payload = Buffer.concat([field(2, metadata), field(3, field(2, JSON.stringify(body)))]);
  return Buffer.concat([Buffer.of(0, 0, 0, payload.length >> 8, payload.length), payload]);
}

/**
 * Opens the stream of a Nacos 2 client, which the Node.js client cannot do. It acknowledges pushes unless it is deaf.
 * destroy() ends it as a crash does.
 */
export function grpcConnection(
  node,
  app,
  { agent = 'Nacos-Java-Client:v2.5.1', namespace = 'public', ...sender } = {},
) {
  const session = connect(`http://${node.flags['grpc-addr']}`).on('error', silent.error);
  const open = (path) => session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  const stream = open('/BiRequestStream/requestBiStream').on('error', silent.error);
  const setup = { clientVersion: agent, labels: { source: 'sdk', module: 'naming', AppName: app } };
  stream.write(message('ConnectionSetupRequest', setup, sender));

  let unread = Buffer.alloc(0);
  stream.on('data', (bytes) => {
    unread = Buffer.concat([unread, bytes]);
    while (unread.length >= 5 && unread.length >= 5 + unread.readUInt32BE(1)) {
      const end = 5 + unread.readUInt32BE(1);
      const [, kind, requestId] =
        /(NotifySubscriber|ClientDetection)Request.*"requestId":"(\w+)"/s.exec(unread.toString('utf8', 5, end)) ?? [];
      unread = unread.subarray(end);
      if (kind && !(client.deaf && kind === 'NotifySubscriber'))
        stream.write(message(`${kind}Response`, { resultCode: 200, requestId }, sender));
    }
  });

  const ask = async (type, { service, group = 'DEFAULT_GROUP' }, body) => {
    const request = message(
      type,
      { namespace, serviceName: service, groupName: group, module: 'naming', ...body },
      sender,
    );
    let answer;
    // 301: the node has not read the setup of the stream yet.
    await expect
      .poll(async () => (answer = await text(open('/Request/request').end(request))))
      .not.toContain('"errorCode":301');
    expect(answer).toContain('"resultCode":200');
  };
  const publish =
    (type) =>
    (key, metadata = {}) => {
      const instance = {
        ip: sender.ip,
        port: key.port ?? 8080,
        weight: 1,
        healthy: true,
        enabled: true,
        ephemeral: true,
        clusterName: 'DEFAULT',
        metadata,
      };
      return ask('InstanceRequest', key, { type, instance });
    };
  const client = {
    deaf: false,
    register: publish('registerInstance'),
    deregister: publish('deregisterInstance'),
    subscribe: (key) => ask('SubscribeServiceRequest', key, { subscribe: true, clusters: key.clusters ?? '' }),
    destroy: () => session.destroy(),
  };
  return client;
}

/** The unmodified Node.js client, listening to a configuration at one node. held is the content that it last got. */
export async function configListener(cluster, node, { namespace = 'public', group = 'DEFAULT_GROUP', dataId }) {
  const name = `listener-${randomUUID()}`;
  const spec = { name, kind: 'access-key', namespaces: ['*'], action: 'none', configAction: 'r', ttl: '1h' };
  const { secret } = await cluster.call('POST /tokens', {}, spec);
  await cluster.sync();
  // NacosConfigClient wraps this class, and shares the first one with all other processes of the host.
  const client = new nacosConfig.DataClient({
    serverAddr: node.flags['http-addr'],
    namespace, // without one, this client signs its long polls for the namespace "undefined"
    accessKey: name,
    secretKey: secret,
    cacheDir: join(cluster.dir, name),
  });
  const listener = { held: undefined, close: () => client.close() };
  client.on('error', silent.error);
  client.subscribe({ dataId, group }, (content) => (listener.held = content));
  return listener;
}

/** Long polls as a 1.x client's, from a loopback address of their own. held is the content that they last got. */
export function longPoller(cluster, node, { namespace = 'public', group = 'DEFAULT_GROUP', dataId }, address, app) {
  const stop = new AbortController();
  const headers = {
    'Client-AppName': app,
    'Long-Pulling-Timeout': '30000',
    'Content-Type': 'application/x-www-form-urlencoded',
  };
  const call = (method, path, query, form) =>
    new Promise((resolve, reject) => {
      const url = `${node.url}/nacos/v1/cs/${path}?${new URLSearchParams({ ...query, accessToken: cluster.token })}`;
      request(url, { method, headers, localAddress: address, signal: stop.signal }, (response) =>
        text(response).then((body) => resolve(response.statusCode === 200 ? body : undefined), reject),
      )
        .on('error', reject)
        .end(form && String(new URLSearchParams(form)));
    });
  const listener = { held: undefined, close: () => stop.abort() };
  const poll = async () => {
    for (;;) {
      listener.held = await call('GET', 'configs', { tenant: namespace, group, dataId });
      const md5 = listener.held === undefined ? '' : createHash('md5').update(listener.held).digest('hex');
      const form = { 'Listening-Configs': `${[dataId, group, md5, namespace].join('\x02')}\x01` };
      if ((await call('POST', 'configs/listener', {}, form)) === undefined) throw new Error('the poll was refused');
    }
  };
  poll().catch((error) => stop.signal.aborted || (listener.held = error));
  return listener;
}
