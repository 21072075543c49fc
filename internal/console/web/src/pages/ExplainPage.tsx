import { Button, Group, NativeSelect, SimpleGrid, Stack, Text, TextInput } from '@mantine/core';
import { Check, X } from 'lucide-react';
import type { FormEvent } from 'react';
import { useLocation } from 'wouter';
import type { Schemas } from '../api/client';
import { useApi } from '../api/queries';
import { link, useParam, useServiceKey } from '../app/location';
import { useFields } from '../change/fields';
import { language, term } from '../i18n';
import { formatAddress } from '../i18n/format';
import { differenceText } from '../i18n/sentences';
import { explanationInChinese } from '../i18n/zh/explanations';
import { HostAnchor } from '../ui/anchors';
import { DataTable, type Column } from '../ui/DataTable';
import { Page, Panel } from '../ui/layout';
import { useMetadata } from '../ui/Metadata';
import { Place, ServiceAnchor, Timeline } from '../ui/registry';
import { Loaded, Notice } from '../ui/status';
import { Hint, UserText } from '../ui/text';
import { t } from './words';

function useQuestion() {
  const key = useServiceKey();
  // Earlier releases left the protocol out of their links if it was HTTP.
  const unnamed = key.service ? 'v1' : 'v2';
  return {
    ...key,
    cluster: useParam('cluster')[0],
    ip: useParam('ip')[0],
    port: useParam('port')[0],
    clusters: useParam('clusters')[0],
    healthyOnly: useParam('healthyOnly')[0],
    protocol: useParam('protocol')[0] || unnamed,
  };
}

type Question = ReturnType<typeof useQuestion>;

export function ExplainPage() {
  const question = useQuestion();
  // What has been typed stays when the header's namespace changes.
  const key = JSON.stringify({ ...question, namespace: '' });
  return (
    <Page key={key} title={t('Explain')} subtitle={t('Why is an instance returned, or not?')}>
      <QuestionForm {...question} />
      {question.service && <Answer {...question} />}
    </Page>
  );
}

function QuestionForm({ namespace, ...question }: Question) {
  const [, navigate] = useLocation();
  const [fields, bind] = useFields(question);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const trimmed = Object.entries(fields).map(([name, text]) => [name, text.trim()]);
    navigate(link('/explain', { namespace, ...Object.fromEntries(trimmed) }));
  };
  const protocols = [
    { value: 'v2', label: 'Nacos 2.x, 3.x (gRPC)' },
    { value: 'v1', label: 'Nacos 1.x (HTTP)' },
  ];
  const wanted = [
    { value: '', label: t('Any health') },
    { value: 'true', label: t('Healthy only') },
  ];
  return (
    <SimpleGrid
      component="form"
      className="panel"
      p="md"
      cols={{ base: 2, md: 4 }}
      style={{ alignItems: 'end' }}
      onSubmit={submit}
    >
      <TextInput label={t('Service')} style={{ gridColumn: '1 / -1' }} required {...bind('service')} />
      <TextInput label="IP" {...bind('ip')} />
      <TextInput label={t('Port')} type="number" {...bind('port')} />
      <TextInput label={t('Group')} {...bind('group')} />
      <TextInput label={t('Cluster')} {...bind('cluster')} />
      <NativeSelect label={t('Consumer')} data={protocols} {...bind('protocol')} />
      <NativeSelect label={t('Asks for')} data={wanted} {...bind('healthyOnly')} />
      <TextInput label={t('Asks for clusters')} {...bind('clusters')} />
      <Button type="submit">{t('Explain')}</Button>
    </SimpleGrid>
  );
}

function Answer({ port, healthyOnly, protocol, clusters, ...key }: Question) {
  const query = useApi('/explain', {
    ...key,
    clusters: clusters ? [clusters] : undefined,
    port: port ? Number(port) : undefined,
    healthyOnly: healthyOnly === 'true',
    protocol: protocol === 'v2' ? 'v2' : 'v1',
  });
  const asked = { ...key, port: Number(port), clusters };
  const data = query.data && { ...query.data, ...(language.get() !== 'en' && explanationInChinese(query.data, asked)) };
  return (
    <Loaded query={{ ...query, data }}>
      {({ returned, verdict, summary, facts, nearMisses, events, instance, shared, awaited }) => (
        <>
          <Notice tone={verdict === 'returned' && !shared && !awaited ? 'good' : 'warn'}>
            <Text fw={600}>{returned ? t('Returned') : t('Not returned')}</Text>
            <UserText text={summary} max={1000} />
          </Notice>
          <SimpleGrid cols={{ base: 1, lg: 2 }} style={{ alignItems: 'start' }}>
            <Stack>
              <Checks facts={facts} />
              {nearMisses.length > 0 && (
                <Panel title={t('Did you mean')}>
                  <DataTable rows={nearMisses} columns={nearMissColumns} rowKey={JSON.stringify} />
                </Panel>
              )}
              {instance && <FullMetadata {...instance} />}
            </Stack>
            <Panel
              title={t('Timeline')}
              note={t('A service keeps only its last events. Its page says since when they are complete.')}
            >
              <Timeline events={events} named />
            </Panel>
          </SimpleGrid>
        </>
      )}
    </Loaded>
  );
}

function Checks({ facts }: { facts: Schemas['Fact'][] }) {
  return (
    <Panel title={t('Checks')}>
      <ul className="rows">
        {facts.map(({ check, ok, detail }, i) => (
          <Group component="li" key={i} wrap="nowrap" gap="sm">
            {ok ? (
              <Check size={17} color="var(--good)" role="img" aria-label={t('Passed')} />
            ) : (
              <X size={17} color="var(--bad)" role="img" aria-label={t('Failed')} />
            )}
            <Text size="sm" c="dimmed" flex="0 0 104px">
              {term(check)}
            </Text>
            <UserText text={detail} max={500} />
          </Group>
        ))}
      </ul>
    </Panel>
  );
}

const nearMissColumns: Column<Schemas['NearMiss']>[] = [
  {
    title: 'Service',
    cell: (miss) => (
      <div>
        <ServiceAnchor of={miss} />
        <Hint>
          <Place of={miss} />
        </Hint>
      </div>
    ),
  },
  {
    title: 'Instance',
    cell: (miss) =>
      miss.ip && (
        <div>
          <HostAnchor address={formatAddress(miss)} />
          <Hint>
            <UserText text={miss.cluster} />
          </Hint>
        </div>
      ),
  },
  { title: 'Differs in', cell: ({ differs }) => <UserText text={differenceText(differs)} /> },
];

const metadataColumns: Column<[string, string]>[] = [
  { title: 'Key', cell: ([key]) => <UserText text={key} /> },
  { title: 'Value', cell: ([, value]) => <UserText text={value} max={1000} /> },
];

function FullMetadata({ metadata }: Schemas['Instance']) {
  const { entries, button } = useMetadata(metadata);
  return (
    <Panel title={t('Metadata')} actions={button}>
      <DataTable rows={entries} columns={metadataColumns} rowKey={([key]) => key} />
    </Panel>
  );
}
