// Plays a dialog that writes while things go wrong. The files in ../dialogs have one case for each dialog, by its name.
//
// A case is a function. It gets { ui, cluster, id, ip, start }, sets its thing up through the API, and returns:
//
//   path        the page to open
//   open()      opens the dialog, and fills in all but the reason
//   read()      what the server holds
//   mine        what that equals after the change
//   colleagues  what somebody else does once the dialog is open. Only the first is played in CI. Each has act(), and the
//               message that it `says`. A conflict `shows` the other change, and can go on to the state `afterTick`, by the
//               shared tick or by goOn(). An act that is no conflict has the state `after` instead.
//   writes      the number of requests that the change takes, if that is not 1
//   cluster     one that start(options) has made for this opening alone
//   account     the credentials to use in place of admin's
//   findsOut    the dialog learns the outcome of a lost response by itself
//
// id and ip are new for each opening. A text in place of the function says why a dialog needs no case.
import { readdirSync, readFileSync } from 'node:fs';
import { expect } from '@playwright/test';

const sources = new URL('../../../internal/console/web/src/', import.meta.url);

/** These pass their name on to the shared dialog. */
const frames = /<(ChangeDialog|ConfirmButton|PlanDialog|TrafficDialog)\s+(?:name=("[^"]+"|\{[^}]+\})|[^>]*?\{\.\.\.)?/g;

/** The names in a source, with "unnamed" for a dialog whose name cannot be read. */
export function namesIn(source) {
  return [...source.matchAll(frames)].flatMap(([whole, , name]) => {
    if (whole.endsWith('{...')) return [];
    return name?.match(/(?<=["'])[a-z][a-z-]*(?=["'])/g) ?? ['unnamed'];
  });
}

export function dialogNames() {
  const files = readdirSync(sources, { recursive: true }).filter((file) => file.endsWith('.tsx'));
  return files.flatMap((file) => namesIn(readFileSync(new URL(file, sources), 'utf8'))).sort();
}

const isWrite = (request) =>
  request.method() !== 'GET' && !/\/plan\b|\/secrets\b|\/rollout\b|\/login\b|dryRun=true/.test(request.url());

/** Stands between a page and its node. It lets each write through, and can hold its response back or lose it. */
export class Wire {
  /** The statuses of the writes so far. */
  statuses = [];
  #gate;

  static async on(page) {
    const wire = new Wire();
    await page.route(/\/api\/v1\/(?!watch)/, (route) =>
      isWrite(route.request()) ? wire.#pass(route) : route.fallback(),
    );
    return wire;
  }

  async #pass(route) {
    const gate = this.#gate;
    const response = await route.fetch();
    this.statuses.push(response.status());
    const fate = await gate?.promise;
    if (fate === 'lost') return route.abort('connectionreset');
    return route.fulfill(fate ?? { response });
  }

  hold() {
    this.#gate = Promise.withResolvers();
  }

  /** fate is "lost", a response to send instead, or nothing for the node's own. */
  release(fate) {
    this.#gate.resolve(fate);
    this.#gate = undefined;
  }

  arrived = (count = 1) => expect.poll(() => this.statuses.length, 'writes').toBeGreaterThanOrEqual(count);
}

/** One opening of a dialog. */
export class Opening {
  constructor(ui, wire, dialog) {
    Object.assign(this, { ui, wire, dialog });
    this.messages = ui.dialog.or(ui.result);
  }

  static async of(ui, name, dialog) {
    const { account, cluster } = dialog;
    const token = account ? (await cluster.call('POST /login', {}, account)).token : cluster.token;
    ui.cluster = { nodes: cluster.nodes, token };
    await ui.page.unrouteAll({ behavior: 'ignoreErrors' }); // routes turn the browser's cache off
    await ui.open(dialog.path);
    await dialog.open();
    await expect(ui.dialog.locator('form')).toHaveAttribute('data-dialog', name);
    const reason = ui.field('Reason', ui.dialog);
    if (await reason.count()) await reason.fill('scenario');
    await expect(ui.dialog.locator('[aria-busy=true]')).toHaveCount(0);
    await expect(ui.submitButton).toBeEnabled();
    return new Opening(ui, await Wire.on(ui.page), dialog);
  }

  /** Presses Enter twice in the last field. Where that chooses nothing, a double click follows. */
  async submitTwice() {
    const { ui } = this;
    const field = ui.dialog.locator('input:enabled:is([name=reason], [type=password])').last();
    const pressed = (await field.count()) > 0;
    await ui.page.evaluate(() => {
      window.submitted = false;
      addEventListener('submit', () => (window.submitted = true), { once: true });
    });
    if (pressed) await field.focus();
    if (pressed) await ui.page.keyboard.press('Enter');
    if (pressed) await ui.page.keyboard.press('Enter');
    if (await ui.page.evaluate(() => window.submitted)) return;
    await ui.submitButton.dblclick({ force: true });
  }

  says = (text) => expect(this.messages.filter({ hasText: text }).first()).toBeVisible();

  /** Waits until no request of the dialog is under way. */
  settled = () => expect(this.ui.dialog.locator('[type=submit][data-loading]')).toHaveCount(0);

  async succeeded(state) {
    await expect(this.ui.dialog.locator('form')).toHaveText([]);
    await expect(this.ui.result.filter({ hasText: /Someone else|exists already|failed|unknown/ })).toHaveText([]);
    expect(await this.dialog.read()).toEqual(state);
  }

  /** The response is slow, and then lost. */
  async loseResponse(fate, state = this.dialog.mine) {
    const { wire, ui, dialog } = this;
    wire.statuses = [];
    wire.hold();
    await this.submitTwice();
    await wire.arrived();
    await ui.page.keyboard.press('Enter');
    await expect(ui.result).toHaveText([]);
    wire.release(fate);
    if (!dialog.findsOut) {
      await this.says(/may have been stored/);
      await this.submitTwice();
      await this.says(/was stored/);
    }
    await this.succeeded(state);
    expect(wire.statuses).toEqual(Array(dialog.writes ?? 1).fill(200));
  }

  /** Where the change can go on after the conflict, it meets the fate of its response too. */
  async meet({ act, says, shows, afterTick, goOn, ...rest }, fate) {
    const { ui, dialog } = this;
    await act();
    const theirs = await dialog.read();
    await this.submitTwice();
    await this.says(says);
    if ('after' in rest) return expect(await dialog.read()).toEqual(rest.after);
    if (shows) await expect(ui.dialog).toContainText(shows);
    await this.settled();
    if (await ui.submitButton.count()) await this.submitTwice();
    await this.settled();
    expect(await dialog.read(), 'no key gets past the conflict').toEqual(theirs);
    if (afterTick === undefined) return;
    await (goOn ? goOn() : ui.dialog.getByRole('group', { name: 'Conflict' }).getByRole('checkbox').check());
    await expect(ui.submitButton).toBeEnabled();
    if (fate) return this.loseResponse(fate, afterTick);
    await this.submitTwice();
    await this.succeeded(afterTick);
  }
}
