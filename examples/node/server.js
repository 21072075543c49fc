// An HTTP service that registers itself, lists its peers, and deregisters on SIGTERM or Ctrl-C.
import { once } from 'node:events';
import { createServer } from 'node:http';
import nacos from 'nacos';

const { REGISTRY = '127.0.0.1:8848', IP = '127.0.0.1', PORT = '8080' } = process.env;
const service = 'node-greeter';
const self = { ip: IP, port: Number(PORT) };

const naming = new nacos.NacosNamingClient({ serverList: REGISTRY, namespace: 'public', logger: console });
await naming.ready();

let peers = [];
naming.subscribe(service, (instances) => {
  peers = instances.filter((i) => i.healthy).map((i) => `${i.ip}:${i.port}`).sort();
});

const server = createServer((request, response) => {
  response.end(request.url === '/peers' ? JSON.stringify(peers) : `hello from ${IP}:${PORT}\n`);
});
await once(server.listen(self.port, self.ip), 'listening');

const stopped = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
await naming.registerInstance(service, self);
await stopped;
await naming.deregisterInstance(service, self);
server.close(() => process.exit());
