import { expect } from '@playwright/test';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeAddresses } from './cluster.js';

/** The account that only nginx knows. */
export const gate = { username: 'gate', password: 'keeper' };

const page = readFileSync(new URL('../../../docs/proxies.md', import.meta.url), 'utf8');

/** How each proxy is started in the foreground, with what a distribution's own file would hold. */
const programs = {
  nginx: {
    args: (dir, file) => ['-e', 'stderr', '-p', dir, '-c', file],
    complete(section, dir) {
      writeFileSync(join(dir, 'htpasswd'), `${gate.username}:{PLAIN}${gate.password}\n`);
      const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
      return `load_module /usr/lib/nginx/modules/ngx_stream_module.so;
        daemon off; master_process off; pid pid; events {}
        ${section.replace('http {', `http { access_log off; ${paths.join(' ')}`).replace('/etc/nginx', dir)}`;
    },
  },
  haproxy: { args: (_, file) => ['-db', '-f', file], complete: (section) => `global\n  maxconn 200\n${section}` },
};

/** A proxy in front of a cluster. It runs its section of docs/proxies.md, with addresses on loopback. */
export class Proxy {
  output = '';
  dir = mkdtempSync(join(tmpdir(), 'rollcall-proxy-'));

  /** From the port for HTTP to those for gRPC and for the console under a prefix. */
  static offsets = [0, 1000, 1];

  /** addresses, at these offsets, are for a caller who must know them before the start. */
  constructor(name, addresses = undefined) {
    Object.assign(this, { name, addresses });
  }

  /** edit changes the section before it is run. */
  async start({ nodes }, edit = (section) => section) {
    const [http, grpc, tools] = this.addresses ?? (await freeAddresses(1, Proxy.offsets));
    Object.assign(this, { address: http, url: `http://${http}`, toolsUrl: `http://${tools}` });
    this.flags = { 'http-addr': http, 'grpc-addr': grpc }; // as a node's
    const section = edit(page.match(new RegExp('```' + this.name + '\\n(.*?)```', 's'))[1])
      .replace(
        /node(\d):(\d+)/g,
        (_, n, port) => nodes[(n - 1) % nodes.length].flags[{ 8848: 'http-addr', 9848: 'grpc-addr' }[port]],
      )
      .replace(/(listen|bind) :?(\d+)/g, (_, word, port) => `${word} ${{ 8848: http, 9848: grpc, 8080: tools }[port]}`);
    expect(section).not.toContain('undefined');
    const { args, complete } = programs[this.name];
    const file = join(this.dir, 'proxy.conf');
    writeFileSync(file, complete(section, this.dir));
    this.process = spawn(this.name, args(this.dir, file), { env: { PATH: `${process.env.PATH}:/usr/sbin` } });
    this.exited = once(this.process, 'close').catch(() => {});
    this.process.stderr.on('data', (text) => (this.output += text));
    await once(this.process, 'spawn');
    const state = () =>
      fetch(`${this.url}/livez`).then(
        () => 'listens',
        () => this.output,
      );
    await expect.poll(state).toBe('listens');
  }

  async stop() {
    this.process?.kill('SIGKILL');
    await this.exited;
    rmSync(this.dir, { recursive: true });
  }
}
