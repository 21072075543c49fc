import { expect } from '@playwright/test';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeAddresses } from './cluster.js';

const base = 'dc=example,dc=com';
const manager = { dn: `cn=manager,${base}`, password: 'only-for-this-directory' };

const personDN = (name) => `uid=${name},ou=people,${base}`;
const groupDN = (name) => `cn=${name},ou=groups,${base}`;

/** Debian's slapd on loopback. */
export class Directory {
  output = '';
  dir = mkdtempSync(join(tmpdir(), 'rollcall-slapd-'));

  async start(groups) {
    this.url = `ldap://${(await freeAddresses(1))[0]}`;
    const settings = [
      ...['core', 'cosine', 'inetorgperson'].map((name) => `include /etc/ldap/schema/${name}.schema`),
      ...['modulepath /usr/lib/ldap', 'moduleload back_mdb', 'moduleload memberof'],
      ...['database mdb', 'dbnosync', `directory ${this.dir}`, `suffix ${base}`, 'overlay memberof'],
      ...[`rootdn ${manager.dn}`, `rootpw ${manager.password}`],
    ];
    writeFileSync(join(this.dir, 'slapd.conf'), `${settings.join('\n')}\n`);
    writeFileSync(join(this.dir, 'password'), manager.password, { mode: 0o600 });
    const args = ['-d', 'none', '-f', join(this.dir, 'slapd.conf'), '-h', this.url];
    this.process = spawn('slapd', args, { env: { PATH: `${process.env.PATH}:/usr/sbin` } });
    this.exited = once(this.process, 'close').catch(() => {});
    this.process.stderr.on('data', (text) => (this.output += text));
    await once(this.process, 'spawn');
    await expect(() => this.#run('ldapwhoami'), this.output).toPass();
    this.#add(base, 'objectClass: domain');
    for (const unit of ['people', 'groups']) this.#add(`ou=${unit},${base}`, 'objectClass: organizationalUnit');
    for (const group of groups) this.#add(groupDN(group), 'objectClass: groupOfNames', `member: ${manager.dn}`);
  }

  /** The flags of a node that uses this directory. */
  get flags() {
    return {
      'ldap-url': this.url,
      'ldap-start-tls': false,
      'ldap-bind-dn': manager.dn,
      'ldap-bind-password-file': join(this.dir, 'password'),
      'ldap-user-base': `ou=people,${base}`,
      'ldap-group-base': `ou=groups,${base}`,
    };
  }

  /** Adds a person, and returns their credentials. */
  hire(user, ...groups) {
    const password = `directory-password-of-${user}`;
    this.#add(personDN(user), 'objectClass: inetOrgPerson', `cn: ${user}`, `sn: ${user}`, `userPassword: ${password}`);
    for (const group of groups) this.#member('add', user, group);
    return { user, password };
  }

  move(user, from, to) {
    this.#member('delete', user, from);
    this.#member('add', user, to);
  }

  #member(change, user, group) {
    const lines = [`dn: ${groupDN(group)}`, 'changetype: modify', `${change}: member`, `member: ${personDN(user)}`];
    this.#run('ldapmodify', lines);
  }

  #add(dn, ...attributes) {
    this.#run('ldapadd', [`dn: ${dn}`, ...attributes]);
  }

  #run(tool, lines = []) {
    const args = ['-x', '-H', this.url, '-D', manager.dn, '-w', manager.password];
    execFileSync(tool, args, { input: lines.map((line) => `${line}\n`).join(''), stdio: 'pipe' });
  }

  async stop() {
    this.process?.kill('SIGKILL');
    await this.exited;
    rmSync(this.dir, { recursive: true, force: true });
  }
}
