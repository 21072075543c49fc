import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { freeAddresses } from './cluster.js';

/**
 * Three HTTP servers in place of nodes, which show what a proxy sends. They always pass a proxy's health check.
 * Each other request is noted in received, and answer decides what becomes of it.
 */
export class StandIns {
  nodes = [];
  received = [];

  /** Returns a status, 'hang', or nothing to close the connection without a response. It gets the node's index. */
  answer = () => 200;

  async start() {
    for (const [index, address] of (await freeAddresses(3)).entries()) {
      const server = createServer((request, response) => this.#serve(index, request, response));
      const [host, port] = address.split(':');
      await once(server.listen(Number(port), host), 'listening');
      this.nodes.push({ server, flags: { 'http-addr': address, 'grpc-addr': address } });
    }
  }

  async #serve(index, request, response) {
    if (['/readyz', '/livez'].includes(request.url)) {
      response.end();
      return;
    }
    this.received.push({ index, route: `${request.method} ${request.url}`, body: await text(request) });
    const status = this.answer(index);
    if (status === 'hang') return;
    if (status === undefined) request.socket.destroy();
    else response.writeHead(status).end('from a node');
  }

  /** Makes a node refuse connections. */
  async kill(index) {
    const { server } = this.nodes[index];
    if (!server.listening) return;
    const closed = once(server.close(), 'close');
    server.closeAllConnections();
    await closed;
  }

  stop() {
    return Promise.all(this.nodes.map((_, index) => this.kill(index)));
  }
}
