// The dialogs of a service's settings, and of standing drains. kit/dialogs.js describes a case.
import { expect } from '@playwright/test';

const changed = /Someone else changed this/;
const deleted = /Someone else has deleted this/;

function serviceOf(cluster, service) {
  const find = async () => (await cluster.call('GET /services', { q: service })).items[0];
  return {
    path: `/service?service=${service}`,
    put: (body) => cluster.call('PUT /service', { service }, body),
    remove: () => cluster.call('DELETE /service', { service }),
    read: (part) => () => find().then((found) => (found ? part(found) : 'absent')),
  };
}

const settings = ({ protectThreshold, metadata = {} }) => [protectThreshold, metadata];

async function standingDrainOf(cluster, id, ip) {
  await cluster.register({ namespace: id, service: 'orders', ip }, { metadata: { zone: 'a' } });
  await cluster.register({ namespace: id, service: 'orders', ip, port: 8081 });
  const selector = { namespace: id, select: 'metadata.zone=a' };
  return {
    path: `/overrides?namespace=${id}&in=${id}`,
    set: (reason) => cluster.call('PUT /standing-drain', { ...selector, reason }, {}),
    end: () => cluster.call('DELETE /standing-drain', selector),
    read: async () => (await cluster.call('GET /standing-drains', { namespace: id })).items.map(({ reason }) => reason),
  };
}

export default {
  'new-service': ({ cluster, ui, id }) => {
    const { put, read } = serviceOf(cluster, id);
    return {
      path: '/services',
      async open() {
        await ui.openDialog('New service');
        await ui.field('Service', ui.dialog).fill(id);
      },
      read: read(settings),
      mine: [0, {}],
      colleagues: [{ act: () => put({ protectThreshold: 0.6 }), says: /exists already/ }],
    };
  },

  'edit-service': async ({ cluster, ui, id, ip }) => {
    const { path, put, remove, read } = serviceOf(cluster, id);
    await put({});
    const mine = { owner: 'team-a' };
    return {
      path,
      async open() {
        await ui.openDialog('Edit service');
        await ui.button('Add entry').click();
        await ui.field('Key', ui.dialog).fill(' owner ');
        await ui.field('Value', ui.dialog).fill('team-a');
      },
      read: read(settings),
      mine: [0, mine],
      colleagues: [
        {
          act: () => put({ protectThreshold: 0.6, metadata: { tier: '1' } }),
          says: changed,
          shows: '0.6',
          afterTick: [0.6, { ...mine, tier: '1' }],
        },
        { act: remove, says: deleted },
        { act: () => cluster.register({ service: id, ip }), says: /done/, after: [0, mine] },
      ],
    };
  },

  minimum: async ({ cluster, ui, id }) => {
    const { path, put, remove, read } = serviceOf(cluster, id);
    await put({});
    const theirs = () => cluster.call('PUT /service/minimum', { service: id }, { minInstances: 77 });
    return {
      path,
      async open() {
        await ui.openDialog('Set minimum');
        await ui.field('Minimum of instances', ui.dialog).fill('0');
      },
      read: read(({ minInstances }) => minInstances),
      mine: 0,
      colleagues: [
        { act: theirs, says: changed, shows: '77', afterTick: 0 },
        { act: remove, says: deleted },
      ],
    };
  },

  'health-check': async ({ cluster, ui, id, ip }) => {
    const { path, read } = serviceOf(cluster, id);
    await cluster.call('PUT /instance', { service: id, ip, port: 9 }, { ephemeral: false });
    const theirs = { type: 'HTTP', path: '/theirs', expectedCode: 200 };
    return {
      path,
      async open() {
        await ui.openDialog(/TCP/);
        await ui.field('Port', ui.dialog).fill('70000');
        await expect(ui.dialog).toContainText('is not a whole number from 0 to 65535');
        await ui.field('Port', ui.dialog).fill('7');
      },
      read: read(({ clusters }) => clusters[0].checker),
      mine: { type: 'TCP', port: 7 },
      colleagues: [
        {
          act: () => cluster.call('PUT /service/cluster', { service: id }, { checker: theirs }),
          says: changed,
          shows: '/theirs',
          afterTick: { ...theirs, port: 7 },
        },
      ],
    };
  },

  'delete-service': async ({ cluster, ui, id }) => {
    const { path, put, remove, read } = serviceOf(cluster, id);
    await put({});
    return {
      path,
      open: () => ui.openDialog('Delete'),
      read: read(settings),
      mine: 'absent',
      colleagues: [
        { act: () => put({ protectThreshold: 0.6 }), says: changed, shows: '0.6', afterTick: 'absent' },
        { act: remove, says: deleted },
      ],
    };
  },

  'standing-drain': async ({ cluster, ui, id, ip }) => {
    const { path, set, read } = await standingDrainOf(cluster, id, ip);
    return {
      path,
      async open() {
        await ui.openDialog('Drain by selector');
        await ui.field('Selector', ui.dialog).fill('metadata.zone=a');
      },
      read,
      mine: ['scenario'],
      colleagues: [{ act: () => set('theirs'), says: changed, shows: 'theirs', afterTick: ['scenario'] }],
    };
  },

  'end-standing-drain': async ({ cluster, ui, id, ip }) => {
    const { path, set, end, read } = await standingDrainOf(cluster, id, ip);
    await set('old');
    return {
      path,
      open: () => ui.openDialog('End drain', ui.panel('Standing drains')),
      read,
      mine: [],
      colleagues: [
        { act: () => set('theirs'), says: changed, shows: 'theirs', afterTick: [] },
        { act: end, says: deleted },
      ],
    };
  },
};
