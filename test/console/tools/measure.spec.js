import { setTimeout as pause } from 'node:timers/promises';
import { inParallel } from '../kit/cluster.js';
import { expect, test } from '../kit/fixtures.js';

const seconds = Number(process.env.ROLLCALL_MEASURE_SECONDS);
const services = 10_000;
const instances = 100_000;
const changesPerSecond = 50;

const keyOf = (i) => ({
  service: `service-${services + (i % services)}`,
  ip: `10.${i >> 16}.${(i >> 8) & 255}.${i & 255}`,
});

/** Prints the distribution of samples and returns its median and 95th percentile. */
function report(name, samples) {
  const sorted = samples.toSorted((a, b) => a - b);
  const [median, p95, max] = [0.5, 0.95, 1].map((share) => Math.round(sorted[Math.ceil(share * sorted.length) - 1]));
  console.log(`${name}: median ${median} ms, p95 ${p95} ms, max ${max} ms (${sorted.length} samples)`);
  return { median, p95 };
}

/** Milliseconds from navigation until a service is on the page. */
async function firstData(page, url) {
  await page.goto(url, { waitUntil: 'commit' });
  const shown = await page.waitForFunction(() => document.querySelector('a[href*="service="]') && performance.now());
  return shown.jsonValue();
}

/** Runs in the page: scrolls by a row per frame and returns the frame times. */
async function scrollFrames(table) {
  const times = [];
  while (times.length <= 600) {
    table.scrollTop += 46;
    times.push(await new Promise(requestAnimationFrame));
  }
  table.scrollTop = 0;
  return times.slice(1).map((time, i) => time - times[i]);
}

/** Changes weights at a steady rate and returns the rate reached. */
async function churn(cluster) {
  const start = performance.now();
  const writes = [];
  for (let n = 0; n < seconds * changesPerSecond; n++) {
    await pause(Math.max(0, start + (1000 * n) / changesPerSecond - performance.now()));
    writes.push(cluster.register(keyOf(n % instances), { weight: 2 + Math.floor(n / instances) }));
  }
  await Promise.all(writes);
  return (1000 * writes.length) / (performance.now() - start);
}

/** Adds an instance to the first row about once a second; returns how long each took to appear. */
async function delaysUntil(end, page, cluster) {
  const delays = [];
  for (let port = 1; performance.now() < end; port++) {
    await cluster.register({ ...keyOf(0), port });
    const start = performance.now();
    await page.waitForFunction(
      (n) => document.querySelector('[aria-rowindex="2"]')?.textContent.includes(`/ ${n}`),
      instances / services + port,
    );
    delays.push(performance.now() - start);
    await pause(500 + 1000 * Math.random());
  }
  return delays;
}

/** The live heap in MB at ten even steps until end. */
async function heapsUntil(end, devtools) {
  const heaps = [];
  for (let left = 10; left > 0; left--) {
    await pause(Math.max(0, end - performance.now()) / left);
    await devtools.send('HeapProfiler.collectGarbage');
    heaps.push((await devtools.send('Runtime.getHeapUsage')).usedSize / 1e6);
  }
  return heaps;
}

test('100,000 instances in 10,000 services', async ({ ui, page, cluster }) => {
  expect(seconds, 'seconds to measure').toBeGreaterThanOrEqual(30);
  test.setTimeout((seconds + 900) * 1000);
  await inParallel(instances, (i) => {
    if (i % 20_000 === 0) console.log(`registering: ${i} of ${instances}`);
    return cluster.register(keyOf(i));
  });
  await ui.open('/settings');
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Network.enable');
  await devtools.send('Network.setCacheDisabled', { cacheDisabled: true });
  for (const path of ['/ui/', '/ui/services']) {
    const times = [];
    while (times.length < 5) times.push(await firstData(page, cluster.nodes[0].url + path));
    expect.soft(report(`first paint with data, empty cache, ${path}`, times).median).toBeLessThan(1000);
  }
  const bytes = await page.evaluate(() => performance.getEntries().reduce((sum, e) => sum + (e.transferSize ?? 0), 0));
  console.log(`transferred, with API answers: ${Math.round(bytes / 1000)} KB`);

  const end = performance.now() + seconds * 1000;
  const rate = churn(cluster);
  const frames = await page.getByRole('table').evaluate(scrollFrames);
  expect.soft(report('frame time while scrolling', frames).p95).toBeLessThanOrEqual(34);
  const [delays, heaps] = await Promise.all([delaysUntil(end, page, cluster), heapsUntil(end, devtools)]);
  expect.soft(report(`change to screen at ${Math.round(await rate)} changes/s`, delays).p95).toBeLessThan(2000);
  console.log(`heap in MB over ${seconds} s: ${heaps.map((heap) => heap.toFixed(1)).join(' ')}`);
  expect(heaps.at(-1)).toBeLessThan(1.5 * heaps[0]);
});
