import { test as base, expect } from '@playwright/test';
import { grpcConnection, longPoller } from './clients.js';
import { Cluster } from './cluster.js';
import { Proxy } from './proxies.js';

export { expect };

/** Marks a scenario that only test/console/run daily plays, since CI has another of its kind. */
export const daily = { tag: '@daily' };

/** What a user does in the console, by the roles and names that a screen reader gets. */
export class Console {
  constructor(page, cluster) {
    Object.assign(this, { page, cluster });
    this.dialog = page.getByRole('dialog');
    this.editor = page.getByRole('textbox', { name: 'Content', exact: true });
    this.diff = this.dialog.locator('[data-kind=removed] code, [data-kind=added] code');
    this.plan = this.dialog.getByRole('group', { name: 'Plan' });
    this.submitButton = this.dialog.locator('[type=submit]');
    this.result = page.locator('.mantine-Notification-root');
    this.progress = this.result.getByRole('group', { name: 'Progress' });
    this.main = page.getByRole('main');
    this.green = page.locator('.notice[data-tone=good]');
    this.current = this.main.getByRole('link', { name: /consumers? current/ });
    this.graph = page.getByRole('group', { name: 'Dependency graph' });
    this.connection = page.getByRole('status', { name: 'Connection' });
  }

  button = (name, within = this.page) => within.getByRole('button', { name, exact: true });
  link = (name, within = this.page) => within.getByRole('link', { name, exact: true });
  panel = (name) => this.page.getByRole('region', { name, exact: true });
  row = (hasText, within = this.page) => within.getByRole('row').filter({ hasText });
  field = (label, within = this.page) =>
    within.getByLabel(new RegExp(`^${label}( \\*)?$`)).and(this.page.locator('input, select, textarea'));

  stop = (name) => this.plan.getByRole('group', { name, exact: true });
  tile = (label) => this.page.getByRole('main').getByRole('link', { name: new RegExp(`^${label} [\\d,–]+$`) });
  tab = (name) => this.page.getByRole('tab', { name, exact: true });
  menu = (name) => this.link(name, this.page.getByRole('navigation'));

  /** Opens a page as the administrator. */
  async open(path, { url } = this.cluster.nodes[0]) {
    const headers = { 'X-Rollcall-Console': '1', Authorization: `Bearer ${this.cluster.token}` };
    await this.page.request.put(`${url}/ui/cookie`, { headers });
    await this.page.goto(`${url}/ui${path}`);
    await this.loaded();
  }

  async loaded() {
    await expect(this.page.getByRole('heading', { level: 1 })).toBeVisible();
    await expect(this.page.getByRole('img', { name: 'Loading' })).toHaveCount(0);
  }

  async logIn({ user, password }) {
    await this.field('User').fill(user);
    await this.field('Password').fill(password);
    await this.button('Log in').click();
  }

  /** Waits for the reload that ends a logout. A poll can bring up the login form before it. */
  async logOut() {
    await Promise.all([this.page.waitForEvent('load'), this.button('Log out').click()]);
    await expect(this.button('Log in')).toBeVisible();
  }

  /** Opens a dialog and waits until it has taken the focus, which would otherwise leave a field that is being filled. */
  async openDialog(button, within) {
    await this.button(button, within).click();
    await expect(this.dialog.and(this.page.locator(':focus-within'))).toBeVisible();
  }

  /** Waits for the dialog's plan and diff. Each moves the controls below it, and a click on a moving one is lost. */
  async #dialogLoaded() {
    await expect(this.dialog.locator('[aria-busy=true], [role=img][aria-label=Loading]')).toHaveCount(0);
  }

  async cancel() {
    await this.#dialogLoaded();
    await this.button('Cancel', this.dialog).click();
  }

  /** Fills in the open dialog, by label, and submits it. */
  async submit(fields = {}) {
    for (const [label, value] of Object.entries({ Reason: 'scenario', ...fields }))
      await this.field(label, this.dialog).fill(value);
    await this.#dialogLoaded();
    await this.submitButton.click();
  }

  /** Submits the open dialog and expects the change to be accepted. */
  async confirm(fields) {
    await this.submit(fields);
    await expect(this.dialog).toHaveText([]); // unlike a count, this prints a refusal
    await expect(this.result.nth(1), 'the result of the change before has left').toHaveCount(0);
  }

  /** Types at the end of the first line of the editor that has a text. */
  async append(line, text) {
    await this.editor.locator('.cm-line', { hasText: line }).first().click();
    await this.page.keyboard.press('End');
    await this.page.keyboard.type(text);
  }

  /** Expects the dialog to hold its change back until a box is ticked, and ticks it. */
  async #tick(box) {
    await expect(box).not.toBeChecked();
    await this.#dialogLoaded();
    await expect(this.submitButton).toBeDisabled();
    await box.check();
  }

  consent = (label) => this.#tick(this.field(label, this.dialog));
  pass = (name) => this.#tick(this.stop(name).getByRole('checkbox'));

  /** Saves a screenshot in $ROLLCALL_SHOTS, if that is set. */
  async shoot(name, options) {
    const dir = process.env.ROLLCALL_SHOTS;
    if (!dir) return;
    await this.loaded();
    await this.page.screenshot({ path: `${dir}/${name}.png`, animations: 'disabled', ...options });
  }

  /** Drains the last serving instance of a service. */
  async drainLast(within, fields) {
    await this.openDialog('Drain', within);
    await this.consent('Leave no available instance');
    await this.confirm(fields);
  }

  async change(button, within, fields) {
    await this.openDialog(button, within);
    await this.confirm(fields);
  }
}

export async function withCluster(options, use) {
  const cluster = new Cluster();
  try {
    await cluster.start(options);
    await use(cluster);
  } finally {
    await cluster.stop();
  }
}

export const test = base.extend({
  clusterOptions: [{}, { option: true, scope: 'worker' }],
  cluster: [
    ({ clusterOptions }, use) => withCluster({ size: 3, auth: true, ...clusterOptions }, use),
    { scope: 'worker' },
  ],
  openCluster: ({}, use) => withCluster({ size: 1, auth: false }, use),

  // Starts count listeners of a configuration, from 127.0.0.11 on, and returns a function that says what they hold.
  // Its method close ends the listener with an index.
  async listen({ cluster }, use) {
    const all = [];
    await use(async (key, count) => {
      await cluster.sync();
      const started = Array.from({ length: count }, (_, i) =>
        longPoller(cluster, cluster.nodes[i % cluster.nodes.length], key, `127.0.0.${11 + i}`, `shop-${i + 1}`),
      );
      all.push(...started);
      await expect.poll(async () => (await cluster.call('GET /config/rollout', key)).current).toBe(count);
      return Object.assign(() => started.map(({ held }) => held), { close: (i) => started[i].close() });
    });
    all.forEach((listener) => listener.close());
  },

  // Opens gRPC connections to the nodes of a cluster in turn, and ends them after the scenario.
  async connect({}, use) {
    const all = [];
    await use(({ nodes, token }, app, options) => {
      all.push(grpcConnection(nodes[all.length % nodes.length], app, { token, ...options }));
      return all.at(-1);
    });
    all.forEach((client) => client.destroy());
  },

  // Starts "nginx" or "haproxy" as docs/proxies.md sets it up.
  async startProxy({ cluster }, use) {
    const started = [];
    await use(async (name, edit) => {
      const proxy = new Proxy(name);
      started.push(proxy);
      await proxy.start(cluster, edit);
      return proxy;
    });
    await Promise.all(started.map((proxy) => proxy.stop()));
  },

  // Makes the Console of a page. The scenario then also fails on an exception, a violation of the content security
  // policy, or a foreign request.
  async watch({ cluster }, use) {
    const faults = [];
    await use((page) => {
      page.on('pageerror', (error) => faults.push(error.stack));
      page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && faults.push(message.text()));
      page.on('request', (request) => !request.url().includes('http://127.0.0.1:') && faults.push(request.url()));
      return new Console(page, cluster);
    });
    expect(faults).toEqual([]);
  },

  ui: ({ page, watch }, use) => use(watch(page)),
});
