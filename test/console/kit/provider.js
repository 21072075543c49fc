import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeAddresses } from './cluster.js';

const client = { client_id: 'rollcall', client_secret: randomUUID() };

// The library's own pages load a font from another host.
const loginPage = `<!doctype html><title>Provider</title><link rel="icon" href="/icon"><form>
  <label>Employee<input name="employee"></label> <button>Continue</button> <button name="deny">Deny</button></form>`;

/** The library oidc-provider on loopback. Whoever types an employee's name is that employee. */
export class Provider {
  /** The groups of each employee, whose subject is id-NAME. */
  groups = new Map();
  dir = mkdtempSync(join(tmpdir(), 'rollcall-provider-'));

  /** externalUrl is where people reach rollcall. */
  async start(externalUrl) {
    const [address] = await freeAddresses(1);
    Object.assign(this, { externalUrl, url: `http://${address}` });
    writeFileSync(join(this.dir, 'secret'), client.client_secret, { mode: 0o600 });
    await this.rotateKeys();
    this.server = createServer((request, response) =>
      request.url.startsWith('/interaction/') ? this.#interact(request, response) : this.serve(request, response),
    );
    await once(this.server.listen(Number(new URL(this.url).port), '127.0.0.1'), 'listening');
  }

  /** The flags of a node that uses this provider. */
  get flags() {
    return {
      'external-url': this.externalUrl,
      'oidc-issuer': this.url,
      'oidc-client-id': client.client_id,
      'oidc-client-secret-file': join(this.dir, 'secret'),
      'oidc-scopes': 'profile,groups',
    };
  }

  /** Signs with a new key from now on, and withdraws the old one. */
  async rotateKeys() {
    const { Provider: Library } = await import('oidc-provider');
    const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
    this.library = new Library(this.url, {
      clients: [{ ...client, redirect_uris: [`${this.externalUrl}/api/v1/oidc/callback`] }],
      jwks: { keys: [{ ...key, kid: randomUUID() }] },
      cookies: { keys: [client.client_secret] },
      claims: { profile: ['preferred_username'], groups: ['groups'] },
      pkce: { required: () => true },
      features: { devInteractions: { enabled: false } },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
      renderError: (context, error) => void (context.body = error),
      findAccount: (_, sub) => {
        const name = sub.replace('id-', '');
        return { accountId: sub, claims: () => ({ sub, preferred_username: name, groups: this.groups.get(name) }) };
      },
    });
    this.serve = this.library.callback();
  }

  async #interact(request, response) {
    const query = new URL(request.url, this.url).searchParams;
    if (!query.has('employee')) return response.setHeader('Content-Type', 'text/html').end(loginPage);
    const finish = (result) => this.library.interactionFinished(request, response, result);
    if (query.has('deny')) return finish({ error: 'access_denied', error_description: '<b>not today</b>' });
    const accountId = `id-${query.get('employee')}`;
    const grant = new this.library.Grant({ accountId, clientId: client.client_id });
    grant.addOIDCScope('openid profile groups');
    return finish({ login: { accountId }, consent: { grantId: await grant.save() } });
  }

  async stop() {
    this.server?.closeAllConnections();
    if (this.server?.listening) await once(this.server.close(), 'close');
    rmSync(this.dir, { recursive: true });
  }
}
