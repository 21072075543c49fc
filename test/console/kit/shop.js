// A company's registry as Dubbo 3 and Spring Cloud fill it: UUIDs as namespace ids, long names, much metadata.
import { expect } from '@playwright/test';
import { inParallel } from './cluster.js';

export const production = { id: '7f3c1b52-9a4e-4c1d-b6f0-2d8e5a91c370', name: 'Production' };
export const staging = { id: 'c04d9e17-58b2-4f6a-a3c9-61e7f0b4d285', name: '预发布环境' };

const dubboService = (type, version = '1.0.0', group = '') => `providers:com.acme.${type}:${version}:${group}`;

/** Twelve providers, 127.20.0.1 to .12. */
export const dubbo = {
  namespace: production.id,
  service: dubboService('trade.fulfillment.api.OrderFulfillmentQueryService', '2.1.0', 'trade-gray'),
};

/** Twelve instances in two clusters. */
export const spring = { namespace: production.id, service: 'order-service' };

/** A persistent instance whose port is closed. */
export const deadDatabase = { namespace: production.id, service: 'orders-mysql', ip: '127.20.9.1', port: 1 };

function dubboMetadata(service) {
  const [, type, version] = service.split(':');
  return {
    anyhost: 'true',
    application: 'trade-center',
    category: 'providers',
    deprecated: 'false',
    dubbo: '2.0.2',
    dynamic: 'true',
    generic: 'false',
    interface: type,
    methods: 'cancel,findById,findByCustomer,listShipments,track',
    path: type,
    protocol: 'dubbo',
    release: '3.3.4',
    side: 'provider',
    timestamp: '1798199477629',
    version,
  };
}

const springMetadata = (i) => ({ 'preserved.register.source': 'SPRING_CLOUD', version: i === 2 ? '4.2.0' : '4.1.7' });

function instancesOf(key, network, count) {
  const isDubbo = key.service.startsWith('providers:');
  return Array.from({ length: count }, (_, i) => ({
    key: {
      ...key,
      ip: `127.20.${network}.${i + 1}`,
      port: isDubbo ? 20880 : 8080,
      cluster: isDubbo ? 'DEFAULT' : ['hangzhou', 'shanghai'][i % 2],
    },
    metadata: { ...(isDubbo ? dubboMetadata(key.service) : springMetadata(i)), zone: `cn-east-${'abc'[i % 3]}` },
  }));
}

const others = [
  dubboService('trade.fulfillment.api.OrderFulfillmentCommandService', '2.1.0'),
  dubboService('payment.settlement.facade.MerchantSettlementReconciliationFacade', '1.0.0', 'settlement-shanghai'),
  dubboService('member.api.MemberService'),
  ...['gateway', 'inventory-service', 'payment-service', 'search-service'],
];

/** Registers it all, and returns once the database has failed its probe. The other instances stay healthy for an hour. */
export async function seedShop(cluster) {
  for (const { id, name } of [production, staging]) await cluster.call('PUT /namespace', { namespace: id }, { name });
  await cluster.call('PUT /instance', deadDatabase, { ephemeral: false });
  const instances = [
    ...instancesOf(dubbo, 0, 12),
    ...instancesOf(spring, 1, 12),
    ...others.flatMap((service, n) => instancesOf({ namespace: production.id, service }, 2 + n, 2 + (n % 4))),
    ...instancesOf({ ...spring, namespace: staging.id }, 10, 2),
  ];
  await inParallel(instances.length, (i) => cluster.register(instances[i].key, { metadata: instances[i].metadata }));
  await expect.poll(async () => (await cluster.call('GET /instance', deadDatabase)).healthy).toBe(false);
}

export const springConfig = { namespace: production.id, dataId: 'order-service.yaml' };

/** The content of springConfig. */
export const orderService = (poolSize) => `# Refreshed without a restart.
spring:
  datasource:
    url: jdbc:mysql://orders-mysql:3306/orders?useSSL=true
    hikari:
      maximum-pool-size: ${poolSize}
      connection-timeout: 3000
  cloud:
    openfeign:
      circuitbreaker:
        enabled: true
order:
  payment-timeout: 15m
  notice: "双十二期间发货可能延迟"
dubbo:
  consumer:
    timeout: 2000
`;

/** Publishes what Spring Cloud, Dubbo, Sentinel and Seata keep in a configuration service. */
export async function seedConfigs(cluster) {
  const type = 'com.acme.trade.fulfillment.api.OrderFulfillmentQueryService';
  const described = { appName: 'order-service', description: 'Database pool and timeouts', tags: 'trade,core' };
  for (const change of [
    ...[10, 20].map((size) => ({ ...springConfig, ...described, content: orderService(size) })),
    { dataId: 'gateway.properties', appName: 'gateway', content: 'server.port=8080\r\n# CORS\r\ncors.max-age=600\r\n' },
    { dataId: 'logback-spring.xml', content: '<configuration>\n  <root level="INFO"/>\n</configuration>\n' },
    { dataId: 'cipher-payment.yaml', appName: 'payment-service', content: 'q0Zr8x1v', encryptedDataKey: 'k' },
    { group: 'dubbo', dataId: `${type}:2.1.0:trade-gray.condition-router`, type: 'yaml', content: 'force: false\n' },
    { group: 'mapping', dataId: type, content: 'trade-center' },
    {
      group: 'SENTINEL_GROUP',
      dataId: 'gateway-flow-rules',
      type: 'json',
      content: '[{"resource":"/pay","count":200}]',
    },
    { group: 'SEATA_GROUP', dataId: 'seataServer.properties', content: 'store.mode=db\n' },
  ])
    await cluster.publish({ namespace: production.id, ...change });
}
