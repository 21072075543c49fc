// The dialogs of configurations and drafts. kit/dialogs.js describes a case.
import { expect } from '../kit/fixtures.js';
import { at } from '../kit/pages.js';

const changed = /Someone else changed this meanwhile/;
/** A promotion is planned again before it is sent. */
const replanned = /The plan has a new stop|Someone else changed this meanwhile/;
const blue = { name: 'blue', rule: 'zone=a' };

/** A configuration in a namespace of its own, with the texts published in turn. */
async function configuration(cluster, namespace, ...texts) {
  const key = { namespace, group: 'DEFAULT_GROUP', dataId: 'app.txt' };
  const publish = (content, more) => cluster.publish({ ...key, content, ...more });
  const remove = (more) =>
    cluster.call('POST /configs/changes', {}, { changes: [{ action: 'delete', ...key, ...more }] });
  for (const text of texts) await publish(text);
  return { key, path: at('/config', key), publish, remove, read: () => historyOf(cluster, key) };
}

/** Every version, the oldest first, so that a repeated write shows too. */
async function historyOf(cluster, key) {
  const { items } = await cluster.call('GET /config/history', key);
  const describe = async ({ revision, deleted, gray }) => {
    const text = deleted ? 'deleted' : (await cluster.call('GET /config', { ...key, revision })).content;
    return gray ? `${gray.rule}: ${text}` : text;
  };
  return Promise.all(items.toReversed().map(describe));
}

/** Waits until the dialog has all that its change rests on. */
const ready = (ui) => expect(ui.submitButton).toBeEnabled();

async function openPlan(ui, button, within) {
  await ui.openDialog(button, within);
  await ready(ui);
}

async function drafted(cluster, id) {
  const config = await configuration(cluster, id, 'old');
  const changes = [{ action: 'publish', ...config.key, content: 'mine' }];
  const { draft } = await cluster.call('POST /configs/drafts', { reason: 'proposed' }, { changes });
  const read = async () => {
    const { items } = await cluster.call('GET /configs/drafts', { namespace: id, decided: true });
    return [...(await config.read()), ...items.map(({ decision }) => decision.outcome)];
  };
  const decide = (route) => () => cluster.call(route, { id: draft.id, reason: 'theirs' });
  return { ...config, read, approve: decide('POST /configs/draft/approve'), discard: decide('DELETE /configs/draft') };
}

export default {
  'new-config': 'writes nothing: it opens the editor',

  async publish({ cluster, ui, id }) {
    const { path, read, publish, remove } = await configuration(cluster, id, 'old');
    return {
      path,
      async open() {
        await ui.append('old', '!');
        await openPlan(ui, 'Review and publish');
      },
      read,
      mine: ['old', 'old!'],
      colleagues: [
        {
          act: () => publish('theirs'),
          says: changed,
          shows: 'admin published revision',
          afterTick: ['old', 'theirs', 'old!'],
        },
        { act: remove, says: /Someone deleted this content/, afterTick: ['old', 'deleted', 'old!'] },
      ],
    };
  },

  async 'roll-back'({ cluster, ui, id }) {
    const { path, read, publish, remove } = await configuration(cluster, id, 'good', 'bad');
    return {
      path,
      open: () => openPlan(ui, 'Roll back'),
      read,
      mine: ['good', 'bad', 'good'],
      colleagues: [
        { act: () => publish('fixed'), says: changed, shows: 'fixed', afterTick: ['good', 'bad', 'fixed', 'good'] },
        { act: remove, says: changed, afterTick: ['good', 'bad', 'deleted', 'good'] },
      ],
    };
  },

  async 'restore-config'({ cluster, ui, id }) {
    const { path, read, publish, remove } = await configuration(cluster, id, 'last');
    await remove();
    return {
      path,
      open: () => openPlan(ui, 'Restore'),
      read,
      mine: ['last', 'deleted', 'last'],
      colleagues: [{ act: () => publish('theirs'), says: changed }],
    };
  },

  async 'delete-config'({ cluster, ui, id }) {
    const { path, read, publish, remove } = await configuration(cluster, id, 'old');
    return {
      path,
      open: () => openPlan(ui, 'Delete'),
      read,
      mine: ['old', 'deleted'],
      colleagues: [
        {
          act: () => publish('theirs', { gray: blue }),
          says: changed,
          shows: 'blue',
          afterTick: ['old', 'zone=a: theirs', 'zone=a: deleted', 'deleted'],
        },
        { act: () => publish('theirs'), says: changed, afterTick: ['old', 'theirs', 'deleted'] },
        { act: remove, says: changed },
      ],
    };
  },

  async 'end-gray'({ cluster, ui, id }) {
    const { path, read, publish, remove } = await configuration(cluster, id, 'old');
    await publish('gray', { gray: blue });
    return {
      path,
      open: () => openPlan(ui, 'End'),
      read,
      mine: ['old', 'zone=a: gray', 'zone=a: deleted'],
      colleagues: [
        {
          act: () => publish('theirs', { gray: blue }),
          says: changed,
          afterTick: ['old', 'zone=a: gray', 'zone=a: theirs', 'zone=a: deleted'],
        },
        { act: () => remove({ gray: blue }), says: changed },
      ],
    };
  },

  async promote({ cluster, ui, id }) {
    const { path, read, publish, remove } = await configuration(cluster, id, 'old');
    await publish('gray', { gray: blue });
    return {
      path,
      async open() {
        await ui.openDialog('Promote');
        await ui.pass('lost-canary');
      },
      read,
      mine: ['old', 'zone=a: gray', 'gray', 'zone=a: deleted'],
      colleagues: [
        { act: () => publish('theirs'), says: replanned, shows: 'theirs' },
        { act: () => publish('theirs', { gray: blue }), says: replanned, shows: 'theirs' },
        { act: () => remove({ gray: blue }), says: replanned },
      ],
    };
  },

  async widen({ cluster, ui, id }) {
    const { path, read, publish } = await configuration(cluster, id, 'old');
    await publish('gray', { gray: blue });
    return {
      path,
      async open() {
        await ui.openDialog('Widen');
        await ui.field('Labels', ui.dialog).fill('zone=b');
        await ready(ui);
      },
      read,
      mine: ['old', 'zone=a: gray', 'zone=b: gray'],
      colleagues: [
        {
          act: () => publish('theirs'),
          says: changed,
          shows: 'theirs',
          afterTick: ['old', 'zone=a: gray', 'theirs', 'zone=b: gray'],
        },
        { act: () => publish('theirs', { gray: blue }), says: changed },
      ],
    };
  },

  async 'clone-config'({ cluster, ui, id }) {
    const { key, path, publish, remove } = await configuration(cluster, id, 'source');
    const copy = { ...key, group: 'COPY' };
    return {
      path,
      async open() {
        await ui.openDialog('Clone');
        await ui.field('Group', ui.dialog).fill(copy.group);
        await ready(ui);
      },
      read: () => historyOf(cluster, copy),
      mine: ['source'],
      colleagues: [
        { act: () => cluster.publish({ ...copy, content: 'theirs' }), says: changed, shows: 'theirs' },
        { act: () => publish('newer'), says: changed, shows: 'newer', afterTick: ['newer'] },
        { act: remove, says: changed },
      ],
    };
  },

  async 'clone-configs'({ cluster, ui, id }) {
    const { key, publish } = await configuration(cluster, id, 'source');
    const copy = { ...key, group: 'COPY' };
    return {
      path: at('/configs', { namespace: id }),
      async open() {
        await ui.field('Select all').check();
        await ui.openDialog('Clone');
        await ui.field('Group', ui.dialog).fill(copy.group);
        await ready(ui);
      },
      read: () => historyOf(cluster, copy),
      mine: ['source'],
      colleagues: [
        { act: () => publish('newer'), says: changed, afterTick: ['newer'] },
        { act: () => cluster.publish({ ...copy, content: 'theirs' }), says: changed },
      ],
    };
  },

  async 'delete-configs'({ cluster, ui, id }) {
    const { read, publish, remove } = await configuration(cluster, id, 'old');
    await publish('other', { dataId: 'other.txt' });
    return {
      path: at('/configs', { namespace: id }),
      async open() {
        await ui.field('Select all').check();
        await openPlan(ui, 'Delete');
      },
      read,
      mine: ['old', 'deleted'],
      colleagues: [
        { act: () => publish('theirs'), says: changed, afterTick: ['old', 'theirs', 'deleted'] },
        { act: remove, says: changed, afterTick: ['old', 'deleted'] },
      ],
    };
  },

  async import({ cluster, ui, id }) {
    const { read, publish } = await configuration(cluster, id, 'zipped');
    const headers = { Authorization: `Bearer ${cluster.token}` };
    const zip = await fetch(`${cluster.nodes[0].url}/api/v1/configs/export?namespace=${id}`, { headers });
    const file = { name: 'configs.zip', mimeType: 'application/zip', buffer: Buffer.from(await zip.arrayBuffer()) };
    await publish('old');
    return {
      path: at('/configs', { namespace: id }),
      async open() {
        await ui.openDialog('Import');
        await ui.field('Overwrite configurations that exist and differ').check();
        await ui.dialog.locator('[type=file]').setInputFiles(file);
        await ready(ui);
      },
      read,
      mine: ['zipped', 'old', 'zipped'],
      colleagues: [{ act: () => publish('theirs'), says: changed, afterTick: ['zipped', 'old', 'theirs', 'zipped'] }],
    };
  },

  async 'approve-draft'({ cluster, ui, id }) {
    const { path, read, publish, discard } = await drafted(cluster, id);
    return {
      path,
      open: () => openPlan(ui, 'Review'),
      read,
      mine: ['old', 'mine', 'approved'],
      colleagues: [
        { act: () => publish('theirs'), says: /This draft is stale/ },
        { act: discard, says: /admin discarded draft \d+\. Reason: theirs/ },
      ],
    };
  },

  async 'discard-draft'({ cluster, ui, id }) {
    const { path, read, approve } = await drafted(cluster, id);
    return {
      path,
      async open() {
        await openPlan(ui, 'Review');
        await ui.openDialog('Discard draft');
      },
      read,
      mine: ['old', 'discarded'],
      colleagues: [{ act: approve, says: /admin approved draft \d+\. Reason: theirs/ }],
    };
  },
};
