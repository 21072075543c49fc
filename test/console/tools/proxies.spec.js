import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { grpcConnection } from '../kit/clients.js';
import { expect, test } from '../kit/fixtures.js';

test.use({ clusterOptions: { contextPath: '/registry' } });

/** Longer than two long polls, and than the timeouts of 60 s and less that proxies usually have. */
const idleMs = 70_000;

/** ProxiedClient.java with the jars of one SDK. */
class Application {
  output = '';

  constructor(cluster, front, [version, jars]) {
    this.name = `${front.name}-${version}`;
    const source = fileURLToPath(new URL('ProxiedClient.java', import.meta.url));
    const jvm = ['-XX:TieredStopAtLevel=1', `-Duser.home=${front.dir}`, '-cp', `${jars}/*`, source];
    const args = [this.name, front.address, cluster.contextPath, cluster.admin.user];
    this.process = spawn('java', [...jvm, ...args], { env: { ...process.env, PASSWORD: cluster.admin.password } });
    this.exited = once(this.process, 'exit');
    for (const stream of [this.process.stdout, this.process.stderr]) stream.on('data', (text) => (this.output += text));
  }

  async changeAndHear(number) {
    this.process.stdin.write(`${number}\n`);
    for (const line of [`port ${number}\n`, `content ${number}\n`])
      await expect.poll(() => this.output, this.name).toContain(line);
  }

  async stop() {
    this.process.kill('SIGKILL');
    await this.exited;
  }
}

test('Java SDKs hear of changes through both proxies, also after a quiet time', async ({ cluster, startProxy }) => {
  const fronts = [await startProxy('nginx'), await startProxy('haproxy')];
  const sdks = Object.entries({ '1.4.7': process.env.ROLLCALL_JARS_1, '2.5.1': process.env.ROLLCALL_JARS_2 });
  const applications = fronts.flatMap((front) => sdks.map((sdk) => new Application(cluster, front, sdk)));
  const state = async () => ({
    connections: (await cluster.call('GET /clients')).items.map(({ id }) => id).sort(),
    instances: (await cluster.call('GET /instances', { ip: '127.0.7.3' })).items.map(({ revision, healthy }) => ({
      revision,
      healthy,
    })),
  });
  try {
    await Promise.all(applications.map((application) => application.changeAndHear(1)));
    const before = await state();
    expect(before.connections).toHaveLength(4); // naming and configurations, for the two of version 2
    expect(before.instances).toHaveLength(4);
    await sleep(idleMs);
    expect(await state()).toEqual(before);
    await Promise.all(applications.map((application) => application.changeAndHear(2)));
    for (const { output } of fronts) expect(output).not.toMatch(/timed out|DOWN/);
    for (const { output } of cluster.nodes) expect(output).not.toContain('proxies.md');
  } finally {
    await Promise.all(applications.map((application) => application.stop()));
  }
});

for (const option of ['send-proxy', 'send-proxy-v2']) {
  test(`${option} gets a hint in the log`, async ({ cluster, startProxy }) => {
    const name = option === 'send-proxy' ? 'n1' : 'n2'; // a node logs a hint once a minute
    await startProxy('haproxy', (text) => text.replace(new RegExp(`server ${name} .* check`), `$& ${option}`));
    await expect.poll(() => cluster.nodes.find(({ id }) => id === name).output).toMatch(/http: .*PROXY protocol/);
  });
}

test('grpc_pass gets a hint in the log', async ({ cluster, startProxy }) => {
  const server = 'server { listen 9848 http2; location / { grpc_pass node1:9848; } }';
  const front = await startProxy('nginx', (text) => text.replace(/^}\n\nstream .*/ms, `${server} }`));
  const connection = grpcConnection(front, 'behind-grpc-pass');
  await expect.poll(() => cluster.nodes[0].output).toMatch(/grpc: .*grpc_pass/);
  connection.destroy();
});
