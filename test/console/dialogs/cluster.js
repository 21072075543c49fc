// The dialogs that concern the whole cluster. kit/dialogs.js describes a case.
import { expect } from '@playwright/test';

/** Three nodes. The page and the colleague use the leader, and the dialog is about the last node. */
async function membersOf(start) {
  const cluster = await start({ size: 3, flags: { 'election-timeout': '2s' } });
  cluster.nodes = await cluster.byRole();
  const { id } = cluster.nodes[2];
  const all = async () => (await cluster.call('GET /members')).items;
  await expect.poll(async () => (await all()).filter(({ voter, healthy }) => voter && healthy).length).toBe(3);
  const find = async () => (await all()).find((member) => member.id === id);
  return { cluster, id, find, post: (action) => () => cluster.call(`POST /members/${action}`, { id }) };
}

export default {
  switch: async ({ cluster, ui }) => {
    const name = 'defaultCacheMillis';
    const set = (value) => cluster.call('PUT /switch', { name }, { value });
    await set('3000');
    return {
      path: '/settings',
      async open() {
        await ui.openDialog('Edit', ui.row(name));
        await ui.field('Value', ui.dialog).fill('4000');
      },
      read: async () => (await cluster.call('GET /switches')).items.find((other) => other.name === name).value,
      mine: '4000',
      colleagues: [{ act: () => set('7777'), says: /Someone else changed this/, shows: '7777', afterTick: '4000' }],
    };
  },

  'end-protection': async ({ ui, start }) => {
    const cluster = await start({ flags: { 'await-import': true } });
    return {
      cluster,
      path: '/',
      open: () => ui.openDialog('Turn off protection'),
      read: async () => (await cluster.call('GET /configs/hold')).protection ?? 'off',
      mine: 'off',
      colleagues: [{ act: () => cluster.call('DELETE /configs/hold'), says: /done/, after: 'off' }],
    };
  },

  'make-leader': async ({ ui, start }) => {
    const { cluster, id, find, post } = await membersOf(start);
    return {
      cluster,
      path: '/nodes',
      open: () => ui.openDialog('Make leader', ui.row(id)),
      read: async () => (await find()).leader,
      mine: true,
      colleagues: [{ act: post('remove'), says: /not a member|no such member|removed|voter/i }],
    };
  },

  'remove-member': async ({ ui, start }) => {
    const { cluster, id, find, post } = await membersOf(start);
    return {
      cluster,
      path: '/nodes',
      open: () => ui.openDialog('Remove', ui.row(id)),
      read: async () => (await find()).state,
      mine: 'removed',
      colleagues: [{ act: post('demote'), says: /Someone else changed this/, shows: 'demoted', afterTick: 'removed' }],
    };
  },

  'allow-member': async ({ ui, start }) => {
    const { cluster, id, find, post } = await membersOf(start);
    await post('remove')();
    await cluster.nodes[2].kill();
    return {
      cluster,
      path: '/nodes',
      open: () => ui.openDialog('Allow back', ui.row(id)),
      read: async () => (await find())?.state ?? 'absent',
      mine: 'absent',
      colleagues: [{ act: post('allow'), says: /Someone else has deleted this/ }],
    };
  },
};
