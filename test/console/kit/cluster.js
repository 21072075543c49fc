import { expect } from '@playwright/test';
import { spawn } from 'node:child_process';
import { randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The ports that were handed out. Their owners may not listen yet. */
const given = new Set();

/**
 * Ports below those of internal/testkit/freeport and of outgoing connections, so that a killed node finds its own again.
 * Each of the count ports comes with those at the given offsets from it.
 */
export async function freeAddresses(count, offsets = [0]) {
  const servers = [];
  const close = (some) => Promise.all(some.map((server) => once(server.close(), 'close')));
  while (servers.length < count * offsets.length) {
    const port = randomInt(10_100, 12_000 - Math.max(...offsets));
    if (offsets.some((offset) => given.has(port + offset))) continue;
    const group = offsets.map((offset) => createServer().listen(port + offset, '127.0.0.1'));
    const taken = (error) => expect(error.code).toBe('EADDRINUSE');
    await Promise.all(group.map((server) => once(server, 'listening').catch(taken)));
    if (group.every((server) => server.listening)) servers.push(...group);
    else await close(group);
  }
  for (const server of servers) given.add(server.address().port);
  const addresses = servers.map((server) => `127.0.0.1:${server.address().port}`);
  await close(servers);
  return addresses;
}

/** One rollcall process. */
class Node {
  output = '';

  constructor(flags, env) {
    this.env = { ...process.env, ...env };
    this.flags = flags;
    this.id = flags['node-id'];
    this.url = `http://${flags['http-addr']}`;
  }

  /** Starts the process unless it runs, and waits until it is ready. */
  async start() {
    if (!this.process) {
      const args = Object.entries(this.flags)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => `--${name}=${value}`);
      this.process = spawn(process.env.ROLLCALL_BINARY, ['serve', ...args], { env: this.env });
      this.exited = once(this.process, 'exit');
      for (const stream of [this.process.stdout, this.process.stderr])
        stream.on('data', (text) => (this.output += text));
    }
    const state = () =>
      fetch(`${this.url}/readyz`).then(
        ({ status }) => status,
        () => this.output.slice(-500),
      );
    await expect.poll(state).toBe(200);
  }

  async kill() {
    this.process?.kill('SIGKILL');
    this.process = undefined;
    await this.exited;
  }
}

/** Real nodes on loopback, and their native API as the administrator. */
export class Cluster {
  nodes = [];
  dir = mkdtempSync(join(tmpdir(), 'rollcall-console-'));

  /** With links, the nodes reach one another through those. */
  async start({ size, auth, contextPath = '/nacos', flags, env, links }) {
    this.contextPath = contextPath;
    const addresses = await freeAddresses(3 * size);
    const peers = addresses.splice(0, size);
    const advertised = links ? await links.start(peers) : peers;
    const secret = join(this.dir, 'secret');
    writeFileSync(secret, randomUUID(), { mode: 0o600 });
    this.nodes = peers.map(
      (peer, i) =>
        new Node(
          {
            'node-id': `n${i + 1}`,
            'data-dir': join(this.dir, `n${i + 1}`),
            'http-addr': addresses.pop(),
            'grpc-addr': addresses.pop(),
            'peer-addr': peer,
            advertise: advertised[i],
            join: advertised.join(),
            'bootstrap-expect': size,
            'cluster-secret-file': secret,
            'election-timeout': size > 1 ? '5s' : '500ms', // longer than any pause that the browser causes, if there is a rival
            'context-path': contextPath,
            auth,
            ...flags,
          },
          env,
        ),
    );
    await this.startAll();
    if (auth) await this.#logIn();
    await this.sync();
  }

  /** The credentials of admin, once a node has printed them. */
  async firstAccount() {
    const printed = () => this.nodes.map((node) => node.output.match(/only this once: (\S+)\n/)?.[1]).find(Boolean);
    await expect.poll(printed).toBeDefined();
    return { user: 'admin', password: printed() };
  }

  async #logIn() {
    this.admin = await this.firstAccount();
    await expect(async () => (this.token = (await this.call('POST /login', {}, this.admin)).token)).toPass();
  }

  startAll() {
    return Promise.all(this.nodes.map((node) => node.start()));
  }

  async stop() {
    await Promise.all(this.nodes.map((node) => node.kill()));
    rmSync(this.dir, { recursive: true });
  }

  /** Calls a route such as "PUT /instance" at a running node, and repeats the call while the cluster is unavailable. */
  async call(route, query = {}, body = undefined) {
    const [method, path] = route.split(' ');
    const url = `${this.nodes.find((node) => node.process).url}/api/v1${path}?${new URLSearchParams(query)}`;
    const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${this.token}` };
    const send = () => fetch(url, { method, headers, body: JSON.stringify(body) });
    let response = await send();
    if (response.status > 500) await expect.poll(async () => (response = await send()).status).toBeLessThan(500);
    if (!response.ok) throw new Error(`${route}: ${response.status} ${await response.text()}`);
    return response.json();
  }

  /** Waits until each running node has applied what any of them has applied by now. */
  async sync() {
    const headers = { Authorization: `Bearer ${this.token}` };
    const appliedAt = async ({ url }) => {
      const response = await fetch(`${url}/api/v1/status`, { headers });
      return (await response.json()).applied ?? 0; // a node that lacks the account refuses
    };
    const running = this.nodes.filter((node) => node.process);
    const newest = Math.max(...(await Promise.all(running.map(appliedAt))));
    expect(newest).toBeGreaterThan(0);
    for (const node of running) await expect.poll(() => appliedAt(node)).toBeGreaterThanOrEqual(newest);
  }

  /** Registers an instance that stays healthy for an hour without a beat. */
  register(key, spec = {}) {
    const timeouts = { 'preserved.heart.beat.timeout': '3600000', 'preserved.ip.delete.timeout': '7200000' };
    return this.call('PUT /instance', { port: 8080, ...key }, { ...spec, metadata: { ...timeouts, ...spec.metadata } });
  }

  /** Publishes a configuration and returns its revision. */
  async publish(change, query = {}) {
    return (await this.call('POST /configs/changes', query, { changes: [{ action: 'publish', ...change }] }))
      .revisions[0];
  }

  /** Creates an account with one permission, and returns its credentials. */
  async createUser(user, resource, action) {
    const account = { user, password: `password-of-${user}` };
    await this.call('POST /users', {}, account);
    await this.call('PUT /role', { user, role: user });
    await this.call('PUT /permission', { role: user, resource, action });
    return account;
  }

  /** The nodes, the leader first. */
  async byRole() {
    let leader;
    await expect.poll(async () => ({ leader } = await this.call('GET /status')).leader).not.toBe('');
    return this.nodes.toSorted((a, b) => (b.id === leader) - (a.id === leader));
  }
}

/** Calls work(0) to work(count - 1), 64 at a time. */
export async function inParallel(count, work) {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: 64 }, worker));
}
