import { test as base, expect } from '@playwright/test';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { gate, Proxy } from '../kit/proxies.js';
import { StandIns } from '../kit/standins.js';

const repeatable = [
  'PUT /nacos/v1/ns/instance/beat?serviceName=a',
  'PUT /a/b/v2/ns/instance/beat',
  'POST /nacos/v1/ns/instance?serviceName=a',
  'POST /v1/ns/instance/',
  'POST /registry/v2/ns/instance',
  'POST /nacos/v3/client/ns/instance?heartBeat=true',
  'GET /nacos/v1/ns/instance/list?serviceName=a',
  'GET /nacos/v1/cs/configs?dataId=a',
  'GET /api/v1/services',
];

const others = [
  'DELETE /nacos/v1/ns/instance?serviceName=a',
  'DELETE /nacos/v2/ns/instance',
  'DELETE /nacos/v3/client/ns/instance',
  'PUT /nacos/v1/ns/instance?enabled=false',
  'PUT /nacos/v1/ns/instance?serviceName=/v1/ns/instance/beat',
  'PATCH /nacos/v2/ns/instance',
  'PUT /nacos/v1/ns/instance/metadata/batch',
  'POST /nacos/v1/cs/configs',
  'DELETE /nacos/v1/cs/configs?dataId=a',
  'PUT /api/v1/instance?service=a',
  'DELETE /api/v1/instance?service=a',
  'POST /api/v1/configs/changes',
];

const bodyOf = (route) => (/^(PUT|POST|PATCH) /.test(route) ? 'ip=127.0.7.4' : '');

/** Sends the body after the headers, as Java does. */
async function send(base, route) {
  const [method, path] = route.split(' ');
  const headers = { 'Content-Length': bodyOf(route).length };
  const sent = request(base + path, { method, headers, auth: `${gate.username}:${gate.password}`, agent: false });
  const responded = once(sent, 'response');
  sent.flushHeaders();
  await sleep(5);
  sent.end(bodyOf(route));
  const [response] = await responded;
  return { status: response.statusCode, text: await text(response) };
}

/** Sends a request, and returns the response with the copies that have reached a node. */
async function follow(standIns, base, route) {
  standIns.received = [];
  const response = await send(base, route);
  for (const copy of standIns.received) expect(copy).toMatchObject({ route, body: bodyOf(route) });
  return { ...response, copies: standIns.received.length };
}

const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needed fixtures from the pattern
  async standIns({}, use) {
    const standIns = new StandIns();
    await standIns.start();
    await use(standIns);
    await standIns.stop();
  },
  proxyName: ['', { option: true }],
  async front({ proxyName, standIns }, use) {
    const proxy = new Proxy(proxyName);
    try {
      await proxy.start(standIns);
      await use(proxy);
    } finally {
      await proxy.stop();
    }
  },
});

for (const name of ['nginx', 'haproxy']) {
  test.describe(() => {
    test.use({ proxyName: name });
    const entrances = (front) => (name === 'nginx' ? [front.url, `${front.toolsUrl}/tools/rollcall`] : [front.url]);

    test(`${name} repeats heartbeats, registrations and reads after a 503`, async ({ standIns, front }) => {
      for (const route of repeatable) {
        for (const healthy of [0, 1, 2, 2, 1, 0]) {
          standIns.answer = (index) => (index === healthy ? 200 : 503);
          expect(await follow(standIns, front.url, route), route).toMatchObject({ status: 200 });
        }
      }
    });

    // A node that is cut off takes 3 s to refuse a registration, and Node.js waits for 5 s.
    test(`${name} repeats a request at another node, also among other requests`, async ({ standIns, front }) => {
      standIns.answer = (index) => (index === 0 ? 503 : 200);
      const routes = Array.from({ length: 60 }, (_, port) => `POST /nacos/v1/ns/instance?port=${port}`);
      await Promise.all(routes.map((route) => send(front.url, route)));
      const refused = standIns.received.filter(({ index }) => index === 0).map(({ route }) => route);
      expect(refused.length).toBeGreaterThan(0);
      expect(refused).toEqual([...new Set(refused)]);
    });

    test(`${name} gives up no node for a 503`, async ({ standIns, front }) => {
      standIns.answer = () => 503;
      for (const route of repeatable)
        expect(await send(front.url, route), route).toEqual({ status: 503, text: 'from a node' });
      standIns.answer = () => 200;
      standIns.received = [];
      for (let i = 0; i < 60; i++) await send(front.url, others[0]);
      expect(new Set(standIns.received.map(({ index }) => index)).size).toBe(3);
    });

    // Java 1.x waits 50 s for the response to a heartbeat, and sends no other meanwhile.
    test(`${name} repeats a heartbeat that a node does not answer`, async ({ standIns, front }) => {
      standIns.answer = (index) => (index === 0 ? 'hang' : 200);
      const responses = await Promise.all(Array.from({ length: 30 }, () => send(front.url, repeatable[0])));
      expect([...new Set(responses.map(({ status }) => status))]).toEqual([200]);
    });

    test(`${name} repeats no other write after a 503 or 504`, async ({ standIns, front }) => {
      for (const status of [503, 504]) {
        standIns.answer = () => status;
        for (const base of entrances(front)) {
          for (const route of others)
            expect(await follow(standIns, base, route), route).toEqual({ status, text: 'from a node', copies: 1 });
        }
      }
    });

    // nginx gives up a node for each lost response, so three is the most that a test can lose.
    test(`${name} repeats no other write whose response is lost`, async ({ standIns, front }) => {
      standIns.answer = () => undefined;
      const writes = [
        [front.url, 'DELETE /nacos/v1/ns/instance'],
        [front.url, 'PUT /api/v1/instance'],
        [entrances(front).at(-1), 'DELETE /api/v1/instance'],
      ];
      for (const [base, route] of writes)
        expect(await follow(standIns, base, route), route).toMatchObject({ status: 502, copies: 1 });
    });

    test(`${name} passes each write around a dead node`, async ({ standIns, front }) => {
      for (const [dead, base] of entrances(front).entries()) {
        await standIns.kill(dead);
        for (const route of others)
          expect(await follow(standIns, base, route), route).toMatchObject({ status: 200, copies: 1 });
      }
    });
  });
}

test.describe(() => {
  test.use({ proxyName: 'haproxy' });

  // A repeat after minutes could undo a deregistration that has followed.
  test('haproxy repeats a registration within seconds if a node does not answer', async ({ standIns, front }) => {
    standIns.answer = (index) => (index === 0 ? 'hang' : 200);
    const began = Date.now();
    const responses = await Promise.all(Array.from({ length: 6 }, () => send(front.url, repeatable[2])));
    expect([...new Set(responses.map(({ status }) => status))]).toEqual([200]);
    expect(Date.now() - began, 'far below the general timeout of 130 s').toBeLessThan(60_000);
  });
});

// nginx has no health checks, so its repeats also meet nodes that are dead or hang.
test.describe(() => {
  test.use({ proxyName: 'nginx' });

  test("nginx passes the last node's 503 on", async ({ standIns, front }) => {
    await Promise.all([standIns.kill(0), standIns.kill(1)]);
    standIns.answer = () => 503;
    for (const route of repeatable)
      expect(await send(front.url, route), route).toEqual({ status: 503, text: 'from a node' });
  });

  test('nginx gives up on a node that does not answer a repeated heartbeat', async ({ standIns, front }) => {
    standIns.answer = (index) => [200, 503, 'hang'][index];
    const responses = await Promise.all(Array.from({ length: 30 }, () => send(front.url, repeatable[0])));
    expect([...new Set(responses.map(({ status }) => status))]).toEqual([200]);
  });
});
