// The dialogs of the page Namespaces. kit/dialogs.js describes a case.
import { expect } from '@playwright/test';

const path = '/namespaces';
const changed = /Someone else changed this/;
const deleted = /Someone else has deleted this/;

function namespaceOf(cluster, id) {
  const find = async () => (await cluster.call('GET /namespaces', { limit: 1000 })).items.find((n) => n.id === id);
  return {
    find,
    put: (body) => cluster.call('PUT /namespace', { namespace: id }, body),
    remove: () => cluster.call('DELETE /namespace', { namespace: id }),
    read: () => find().then((n) => (n ? [n.name, n.description] : 'absent')),
  };
}

async function fallbackOf(cluster, id) {
  const { put, find } = namespaceOf(cluster, id);
  await put({});
  for (const namespace of ['lends-a', 'lends-b']) await cluster.call('PUT /service', { namespace, service: 'db' }, {});
  return {
    set: (source) => cluster.call('PUT /fallback', { namespace: id }, { sources: [source] }),
    read: async () => (await find()).fallbacks?.[0].sources ?? [],
  };
}

export default {
  'new-namespace': ({ cluster, ui, id }) => {
    const { put, read } = namespaceOf(cluster, id);
    return {
      path,
      async open() {
        await ui.openDialog('New namespace');
        await ui.field('ID', ui.dialog).fill(id);
        await ui.field('Name', ui.dialog).fill('mine');
      },
      read,
      mine: ['mine', undefined],
      colleagues: [{ act: () => put({ name: 'theirs', description: 'of another team' }), says: /ID is taken.*theirs/ }],
    };
  },

  'edit-namespace': async ({ cluster, ui, id }) => {
    const { put, remove, read } = namespaceOf(cluster, id);
    await put({ name: 'old' });
    return {
      path,
      async open() {
        await ui.openDialog('Edit', ui.row(id));
        await ui.field('Name', ui.dialog).fill('mine');
      },
      read,
      mine: ['mine', undefined],
      colleagues: [
        {
          act: () => put({ name: 'old', description: 'theirs' }),
          says: changed,
          shows: 'theirs',
          afterTick: ['mine', 'theirs'],
        },
        { act: remove, says: deleted },
      ],
    };
  },

  'delete-namespace': async ({ cluster, ui, id }) => {
    const { put, read } = namespaceOf(cluster, id);
    await put({});
    await cluster.call(
      'POST /configs/drafts',
      { reason: 'new' },
      { changes: [{ action: 'publish', namespace: id, dataId: 'a', content: 'a' }] },
    );
    const token = { name: `token-of-${id}`, namespaces: [id], action: 'r', ttl: '1h' };
    return {
      path,
      async open() {
        await expect(ui.row(id)).toContainText('Drafts: 1');
        await expect(ui.row(id)).not.toContainText('empty');
        await ui.openDialog('Delete', ui.row(id));
        await expect(ui.stop('dependents')).toContainText('drops these drafts');
        await ui.pass('dependents');
      },
      read,
      mine: 'absent',
      colleagues: [
        { act: () => cluster.call('POST /tokens', {}, token), says: token.name },
        { act: () => put({ name: 'theirs' }), says: changed, shows: 'theirs', afterTick: 'absent' },
        { act: () => cluster.call('DELETE /namespace', { namespace: id, allow: 'dependents' }), says: deleted },
      ],
    };
  },

  quota: async ({ cluster, ui, id }) => {
    const { put, remove } = namespaceOf(cluster, id);
    const bytes = Math.ceil(0.1 * 2 ** 20);
    const patch = (limits) => cluster.call('PATCH /quota', { namespace: id }, limits);
    await put({});
    await patch({ bytes });
    return {
      path,
      async open() {
        await ui.openDialog('Quota', ui.row(id));
        await expect(ui.field('Memory in MiB', ui.dialog)).toHaveValue('0.1');
        await ui.field('Services', ui.dialog).fill('5');
      },
      read: async () =>
        (await cluster.call('GET /quotas', { limit: 1000 })).items.find((q) => q.namespace === id)?.quota,
      mine: { services: 5, bytes },
      colleagues: [
        {
          act: () => patch({ instances: 77 }),
          says: changed,
          shows: '77',
          afterTick: { services: 5, instances: 77, bytes },
        },
        { act: remove, says: deleted },
      ],
    };
  },

  'set-fallback': async ({ cluster, ui, id }) => {
    const { set, read } = await fallbackOf(cluster, id);
    return {
      path: `${path}?namespace=${id}`,
      async open() {
        await ui.openDialog('Set fallback');
        await ui.field('Sources', ui.dialog).fill('lends-a');
      },
      read,
      mine: ['lends-a'],
      colleagues: [{ act: () => set('lends-b'), says: changed, shows: 'lends-b', afterTick: ['lends-a'] }],
    };
  },

  'remove-fallback': async ({ cluster, ui, id }) => {
    const { set, read } = await fallbackOf(cluster, id);
    await set('lends-a');
    return {
      path,
      open: () => ui.openDialog('Remove', ui.row(id, ui.panel('Fallbacks'))),
      read,
      mine: [],
      colleagues: [{ act: () => set('lends-b'), says: changed, shows: 'lends-b', afterTick: [] }],
    };
  },
};
