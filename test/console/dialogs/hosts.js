// The dialogs of instances and hosts. kit/dialogs.js describes a case.
import { expect } from '../kit/fixtures.js';

const changed = /Someone else/;
const gone = /deleted this meanwhile/;

/** A service with an instance at ip, and a second one that keeps a drain from being an outage. */
async function setUp({ cluster, id, ip }, spec) {
  const key = { service: id, ip, port: 8080 };
  const spare = { service: id, ip: '127.99.0.1', port: 8080 };
  await cluster.register(key, spec);
  await cluster.register(spare, spec);
  return {
    key,
    spare,
    path: `/service?service=${id}`,
    address: `${ip}:8080`,
    /** The values of each override at ip. */
    async overrides() {
      const { items } = await cluster.call('GET /overrides', { ip });
      return items.map(({ enabled, weight, metadata }) => ({ enabled, weight, metadata }));
    },
  };
}

const drained = { enabled: false };

const redrain = async (cluster, route, key) => {
  await cluster.call(`DELETE ${route}`, key);
  await cluster.call(`PUT ${route}`, key, { reason: 'bad disk' });
};

export default {
  async 'drain-instance'(context) {
    const { cluster, ui } = context;
    const { key, spare, path, address, overrides } = await setUp(context);
    return {
      path,
      open: () => ui.openDialog('Drain', ui.row(address)),
      read: overrides,
      mine: [drained],
      colleagues: [
        {
          act: () => cluster.call('PUT /override', key, { weight: 7, reason: 'canary' }),
          says: changed,
          shows: 'canary',
          afterTick: [{ ...drained, weight: 7 }],
        },
        { act: () => cluster.call('PUT /drain', spare, {}), says: /Leave no available instance/ },
        { act: () => cluster.call('DELETE /instance', key), says: gone },
      ],
    };
  },

  async 'enable-instance'(context) {
    const { cluster, ui } = context;
    const { key, path, address, overrides } = await setUp(context);
    await cluster.call('PUT /drain', key, { reason: 'reboot' });
    return {
      path,
      open: () => ui.openDialog('Enable', ui.row(address)),
      read: overrides,
      mine: [],
      colleagues: [
        { act: () => redrain(cluster, '/drain', key), says: changed, shows: 'bad disk', afterTick: [] },
        { act: () => cluster.call('DELETE /instance', key), says: gone },
      ],
    };
  },

  async override(context) {
    const { cluster, ui } = context;
    const { key, path, address, overrides } = await setUp(context);
    const theirs = { enabled: false, metadata: { zone: 'b' } };
    return {
      path,
      async open() {
        await ui.openDialog('Edit', ui.row(address));
        await ui.field('Weight', ui.dialog).fill('3');
      },
      read: overrides,
      mine: [{ weight: 3 }],
      colleagues: [
        {
          act: () => cluster.call('PUT /override', key, { ...theirs, reason: 'moving' }),
          says: changed,
          shows: 'moving',
          afterTick: [{ ...theirs, weight: 3 }],
        },
        { act: () => cluster.call('DELETE /instance', key), says: gone },
      ],
    };
  },

  async 'end-override'(context) {
    const { cluster, ui, id } = context;
    const { key, overrides } = await setUp(context);
    await cluster.call('PUT /override', key, { weight: 2 });
    return {
      path: `/host?ip=${key.ip}`,
      open: () => ui.openDialog('End override', ui.row(id)),
      read: overrides,
      mine: [],
      colleagues: [
        {
          act: () => cluster.call('PUT /drain', key, { reason: 'bad disk' }),
          says: changed,
          shows: 'bad disk',
          afterTick: [],
        },
        { act: () => cluster.call('DELETE /override', key), says: gone },
      ],
    };
  },

  async 'drain-host'(context) {
    const { cluster, ui, id, ip } = context;
    const { overrides } = await setUp(context);
    return {
      path: `/host?ip=${ip}`,
      open: () => ui.openDialog('Drain host'),
      read: overrides,
      mine: [drained],
      colleagues: [
        { act: () => cluster.register({ service: `${id}-only-here`, ip }), says: /Leave no available instance/ },
        { act: () => cluster.call('PUT /host/drain', { ip }, {}), says: /earlier drains were kept/, after: [drained] },
      ],
    };
  },

  async 'enable-host'(context) {
    const { cluster, ui, ip } = context;
    const { overrides } = await setUp(context);
    await cluster.call('PUT /host/drain', { ip }, { reason: 'reboot' });
    return {
      path: `/host?ip=${ip}`,
      async open() {
        await ui.openDialog('Enable host');
        await expect(ui.submitButton).toBeEnabled();
      },
      read: overrides,
      mine: [],
      colleagues: [
        { act: () => redrain(cluster, '/host/drain', { ip }), says: changed, shows: 'bad disk', afterTick: [] },
        { act: () => cluster.call('DELETE /host/drain', { ip }), says: changed, afterTick: [] },
      ],
    };
  },

  async 'add-instance'({ cluster, ui, id, ip }) {
    const service = { service: id };
    await cluster.call('PUT /service', service, {});
    const weights = async () => (await cluster.call('GET /instances', service)).items.map(({ weight }) => weight);
    return {
      path: `/service?service=${id}`,
      async open() {
        await ui.openDialog('Add instance');
        await ui.field('IP or host name', ui.dialog).fill(ip);
        await ui.field('Port', ui.dialog).fill('8080');
      },
      read: weights,
      mine: [1],
      colleagues: [
        { act: () => cluster.register({ ...service, ip }, { ephemeral: false, weight: 7 }), says: /exists already/ },
        { act: () => cluster.call('DELETE /service', service), says: /does not exist/ },
        {
          act: () => cluster.call('PUT /service/cluster', service, { checker: { type: 'NONE' } }),
          says: /health check/,
        },
      ],
    };
  },

  async 'remove-instance'(context) {
    const { cluster, ui, ip } = context;
    const service = { service: context.id };
    await cluster.call('PUT /service', service, {});
    await cluster.call('PUT /service/cluster', service, { checker: { type: 'NONE' } });
    const { key, path, address } = await setUp(context, { ephemeral: false });
    return {
      path,
      open: () => ui.openDialog('Remove', ui.row(address)),
      read: async () => (await cluster.call('GET /instances', { ip })).total,
      mine: 0,
      colleagues: [
        {
          act: () => cluster.register(key, { ephemeral: false, weight: 7 }),
          says: changed,
          shows: 'Weight17',
          afterTick: 0,
        },
        { act: () => cluster.call('DELETE /instance', key), says: gone },
      ],
    };
  },
};
