// The dialogs of accounts and tokens. kit/dialogs.js describes a case.
import { expect } from '@playwright/test';

const path = '/access';
const changed = /Someone else changed this/;
const deleted = /Someone else has deleted this/;

/** A user with a role of the same name. */
function userOf(cluster, user) {
  const passwords = { old: 'the-old-password', mine: 'my-new-password', theirs: 'their-new-password' };
  const find = async () => (await cluster.call('GET /users', { limit: 1000 })).items.find(({ name }) => name === user);
  const isPresent = async (password) =>
    !(await cluster.call('PUT /user', { user, dryRun: true }, { password })).changed;
  return {
    passwords,
    create: (which = 'old') => cluster.call('POST /users', {}, { user, password: passwords[which] }),
    reset: () => cluster.call('PUT /user', { user }, { password: passwords.theirs }),
    bind: (role = `role-${user}`) => cluster.call('PUT /role', { user, role }),
    remove: () => cluster.call('DELETE /user', { user }),
    roles: async () => (await find())?.roles ?? 'absent',
    async whosePassword() {
      if (!(await find())) return 'absent';
      if (await isPresent(passwords.mine)) return 'mine';
      return (await isPresent(passwords.theirs)) ? 'theirs' : 'old';
    },
  };
}

async function permissionOf(cluster, id) {
  const user = userOf(cluster, id);
  await user.create();
  await user.bind();
  const permission = { role: `role-${id}`, resource: `${id}:*:*`, action: 'r' };
  const roles = async () => (await cluster.call('GET /roles', { limit: 1000 })).items;
  const read = async () => (await roles()).find(({ name }) => name === permission.role)?.permissions ?? [];
  await cluster.call('PUT /namespace', { namespace: id }, {});
  return { permission, read };
}

function tokenOf(cluster, name) {
  const all = async () => (await cluster.call('GET /tokens', { limit: 1000 })).items;
  return {
    create: (action) => cluster.call('POST /tokens', {}, { name, namespaces: ['*'], action, ttl: '1h' }),
    revoke: () => cluster.call('DELETE /token', { name }),
    read: async () => (await all()).find((token) => token.name === name)?.action ?? 'absent',
  };
}

export default {
  'new-user': ({ cluster, ui, id }) => {
    const { passwords, create, whosePassword } = userOf(cluster, id);
    return {
      path,
      async open() {
        await ui.openDialog('New user');
        await ui.field('User', ui.dialog).fill(id);
        await ui.field('Password', ui.dialog).fill(passwords.mine);
      },
      read: whosePassword,
      mine: 'mine',
      colleagues: [{ act: () => create('theirs'), says: /exists already/ }],
    };
  },

  'set-password': async ({ cluster, ui, id }) => {
    const { passwords, create, reset, remove, whosePassword } = userOf(cluster, id);
    await create();
    return {
      path,
      async open() {
        await ui.openDialog('Set password', ui.row(id));
        await ui.field('Password', ui.dialog).fill(passwords.mine);
      },
      read: whosePassword,
      mine: 'mine',
      colleagues: [
        { act: reset, says: changed, shows: 'Set anew', afterTick: 'mine' },
        { act: remove, says: deleted },
      ],
    };
  },

  'own-password': async ({ cluster, ui, id }) => {
    const { passwords, create, bind, whosePassword } = userOf(cluster, id);
    await create();
    return {
      path: '/',
      account: { user: id, password: passwords.old },
      async open() {
        await ui.openDialog('Change password');
        await ui.field('Current password', ui.dialog).fill(passwords.old);
        await ui.field('New password', ui.dialog).fill(passwords.mine);
        await ui.field('Repeat the new password', ui.dialog).fill(passwords.mine);
      },
      read: whosePassword,
      mine: 'mine',
      findsOut: true,
      colleagues: [{ act: () => bind(), says: /done/, after: 'mine' }],
    };
  },

  'delete-user': async ({ cluster, ui, id }) => {
    const { create, bind, remove, roles } = userOf(cluster, id);
    await create();
    return {
      path,
      open: () => ui.openDialog('Delete', ui.row(id)),
      read: roles,
      mine: 'absent',
      colleagues: [
        { act: () => bind(), says: changed, shows: `role-${id}`, afterTick: 'absent' },
        { act: remove, says: deleted },
      ],
    };
  },

  'make-admin': async ({ cluster, ui, id }) => {
    const { create, remove, roles } = userOf(cluster, id);
    await create();
    return {
      path,
      open: () => ui.openDialog('Make admin', ui.row(id)),
      read: roles,
      mine: ['ROLE_ADMIN'],
      colleagues: [
        { act: () => remove().then(() => create('theirs')), says: changed, afterTick: ['ROLE_ADMIN'] },
        { act: remove, says: deleted },
      ],
    };
  },

  'withdraw-admin': async ({ cluster, ui, id }) => {
    const { create, bind, roles } = userOf(cluster, id);
    await create();
    await bind('ROLE_ADMIN');
    return {
      path,
      open: () => ui.openDialog('Withdraw admin', ui.row(id)),
      read: roles,
      mine: [],
      colleagues: [{ act: () => bind(), says: changed, shows: `role-${id}`, afterTick: [`role-${id}`] }],
    };
  },

  'assign-role': async ({ cluster, ui, id }) => {
    const { create, remove, roles } = userOf(cluster, id);
    await create();
    return {
      path,
      async open() {
        await ui.openDialog('Assign role');
        await ui.field('User', ui.dialog).fill(id);
        await ui.field('Role', ui.dialog).fill('team');
      },
      read: roles,
      mine: ['team'],
      colleagues: [{ act: remove, says: /user/i, shows: /not found|no such|not exist/i }],
    };
  },

  'revoke-role': async ({ cluster, ui, id }) => {
    const { create, bind, roles } = userOf(cluster, id);
    await create();
    await bind();
    const act = () => cluster.call('DELETE /role', { user: id, role: `role-${id}` });
    return {
      path,
      open: () => ui.openDialog('Revoke', ui.row(id, ui.panel('Roles'))),
      read: roles,
      mine: [],
      colleagues: [{ act, says: /It was not there/, after: [] }],
    };
  },

  'grant-permission': async ({ cluster, ui, id }) => {
    const { permission, read } = await permissionOf(cluster, id);
    return {
      path: `${path}?namespace=${id}`,
      async open() {
        await ui.openDialog('Grant permission');
        await expect(ui.field('Namespace', ui.dialog)).toHaveValue(id);
        await ui.field('Role', ui.dialog).selectOption(permission.role);
      },
      read,
      mine: [permission],
      colleagues: [
        {
          act: () => cluster.call('DELETE /role', { role: permission.role }),
          says: /role/i,
          shows: /not found|no such|not exist|no user/i,
        },
      ],
    };
  },

  'revoke-permission': async ({ cluster, ui, id }) => {
    const { permission, read } = await permissionOf(cluster, id);
    await cluster.call('PUT /permission', permission);
    return {
      path,
      open: () => ui.openDialog('Revoke', ui.row(id, ui.panel('Permissions'))),
      read,
      mine: [],
      colleagues: [{ act: () => cluster.call('DELETE /permission', permission), says: /It was not there/, after: [] }],
    };
  },

  'new-token': ({ cluster, ui, id }) => {
    const { create, read } = tokenOf(cluster, id);
    return {
      path,
      async open() {
        await ui.openDialog('New token');
        await ui.field('Name', ui.dialog).fill(id);
        await ui.field('All namespaces', ui.dialog).check();
      },
      read,
      mine: 'r',
      colleagues: [{ act: () => create('rw'), says: /exists already/ }],
    };
  },

  'revoke-token': async ({ cluster, ui, id }) => {
    const { create, revoke, read } = tokenOf(cluster, id);
    await create('r');
    return {
      path,
      open: () => ui.openDialog('Revoke', ui.row(id)),
      read,
      mine: 'absent',
      colleagues: [
        { act: () => revoke().then(() => create('rw')), says: changed, shows: 'Read and write', afterTick: 'absent' },
        { act: revoke, says: deleted },
      ],
    };
  },
};
