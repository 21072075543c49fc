import { freeAddresses } from './cluster.js';
import { Directory } from './directory.js';
import { test as base, withCluster } from './fixtures.js';
import { Provider } from './provider.js';
import { Proxy } from './proxies.js';

const prefix = '/tools/rollcall';

/** Each team has a group, a role and a namespace of its name. */
export const teams = ['shop', 'billing'];

/** Gives each step of a sign-in to another node. All other requests go to any. */
function spreadSteps(section) {
  const locations = ['start', 'callback', 'finish'].map(
    (step, i) => `location ${prefix}/api/v1/oidc/${step} { proxy_pass http://node${i + 1}:8848/api/v1/oidc/${step}; }`,
  );
  return section.replace(`location ${prefix}/ {`, `${locations.join('\n')}\n$&`);
}

async function running(service, argument, use) {
  try {
    await service.start(argument);
    await use(service);
  } finally {
    await service.stop();
  }
}

/** Scenarios with three nodes behind nginx and its prefix, a directory and a provider. */
export const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needed fixtures from the pattern
  proxyAddresses: [async ({}, use) => use(await freeAddresses(1, Proxy.offsets)), { scope: 'worker' }],
  site: [({ proxyAddresses }, use) => use(`http://${proxyAddresses[2]}${prefix}`), { scope: 'worker' }],
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needed fixtures from the pattern
  directory: [({}, use) => running(new Directory(), teams, use), { scope: 'worker' }],
  provider: [({ site }, use) => running(new Provider(), site, use), { scope: 'worker' }],
  cluster: [
    ({ directory, provider, proxyAddresses }, use) => {
      const roles = JSON.stringify(Object.fromEntries(teams.map((team) => [team, team])));
      const flags = {
        ...directory.flags,
        ...provider.flags,
        'ldap-roles': roles,
        'oidc-roles': roles,
        'oidc-name': 'Example SSO',
        'auth-min-password-length': 12,
      };
      return withCluster({ size: 3, auth: true, flags }, async (cluster) => {
        const proxy = new Proxy('nginx', proxyAddresses);
        try {
          await proxy.start(cluster, spreadSteps);
          await use(cluster);
        } finally {
          await proxy.stop();
        }
      });
    },
    { scope: 'worker' },
  ],
});
