import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { freeAddresses } from './cluster.js';

/** Whether a process has opened a connection that was accepted here. */
function dialedBy(socket, pid) {
  const filter = `sport = :${socket.remotePort} and dport = :${socket.localPort}`;
  return execFileSync('ss', ['-Htnp', filter], { encoding: 'utf8' }).includes(`pid=${pid},`);
}

/** Relays in front of the peer ports of a cluster, which can cut one node off from the others. They need iproute2. */
export class Links {
  #servers = [];
  #open = new Set();
  #isolated;

  /** Returns the addresses that lead to the given ones. */
  async start(peers) {
    const addresses = await freeAddresses(peers.length);
    for (const [i, address] of addresses.entries()) {
      const server = createServer({ noDelay: true }, (socket) => this.#relay(socket, peers[i]));
      const [host, port] = address.split(':');
      await once(server.listen(Number(port), host), 'listening');
      this.#servers.push(server);
    }
    return addresses;
  }

  #relay(from, peer) {
    const [host, port] = peer.split(':');
    const to = connect({ host, port: Number(port), noDelay: true });
    const link = { from, to, peer };
    this.#open.add(link);
    for (const socket of [from, to]) {
      socket.on('error', () => this.#close(link));
      socket.on('close', () => this.#close(link));
    }
    link.silent = this.#crossesCut(link);
    from.on('data', (data) => link.silent || to.write(data));
    to.on('data', (data) => link.silent || from.write(data));
  }

  #crossesCut({ from, peer }) {
    if (!this.#isolated) return false;
    return peer === this.#isolated.peer || dialedBy(from, this.#isolated.pid);
  }

  #close(link) {
    this.#open.delete(link);
    link.from.destroy();
    link.to.destroy();
  }

  /** Drops all that a node and its peers send one another from now on. Clients still reach it. */
  cutOff(node) {
    this.#isolated = { peer: node.flags['peer-addr'], pid: node.process.pid };
    for (const link of this.#open) link.silent = this.#crossesCut(link);
  }

  async stop() {
    for (const link of this.#open) this.#close(link);
    await Promise.all(this.#servers.map((server) => once(server.close(), 'close')));
  }
}
